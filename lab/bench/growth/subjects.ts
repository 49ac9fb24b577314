import { manyFailovers, manyNodes, manyRoutes, manyServices, manyStacks } from "./commands.ts";
import { composeFile } from "./compose.ts";
import { standbyCopies } from "./copies.ts";
import { fileSubjects } from "./files.ts";
import { gossip, raft, store } from "./packages.ts";
import { relay } from "./relay.ts";
import type { Subject } from "./subject.ts";

export const subjects: readonly Subject[] = [
  ...[manyServices, manyStacks, manyNodes, manyRoutes, manyFailovers],
  ...[composeFile, relay, store, raft, gossip, standbyCopies],
  ...fileSubjects,
];
