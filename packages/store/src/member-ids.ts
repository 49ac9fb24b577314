// Raft never accepts an id twice, so a member takes a new one each time it joins. The first digits
// are a hash of its name. So a leader finds a wiped member's old id in Raft's list of members.
import { createHash } from "node:crypto";
import { type NodeId, nodeId, type RaftNode } from "@waggle/raft";

const NAME_HASHES = 9_000_000;
const IDS_PER_NAME = 1_000_000_000;

export function createMemberId(name: string, random: () => number): NodeId {
  return nodeId(hashOf(name) * IDS_PER_NAME + 1 + Math.floor(random() * (IDS_PER_NAME - 1)));
}

export function isIdOf(name: string, id: NodeId): boolean {
  return Math.floor(id / IDS_PER_NAME) === hashOf(name);
}

/** Returns the voters and learners, including those that a change in progress removes. */
export function memberIdsOf(raft: RaftNode): readonly NodeId[] {
  const { voters, votersOutgoing, learners } = raft.status().core.confState;
  return [...new Set([...voters, ...votersOutgoing, ...learners])];
}

export function voterIdsOf(raft: RaftNode): readonly NodeId[] {
  return raft.status().core.confState.voters;
}

function hashOf(name: string): number {
  return createHash("sha256").update(name).digest().readUIntBE(0, 6) % NAME_HASHES;
}
