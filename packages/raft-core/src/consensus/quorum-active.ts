import { jointVote } from "../quorum/joint.ts";
import type { CoreState } from "./state.ts";

/**
 * True when a quorum answered since the last quorum check. Learners do not count; the leader counts
 * itself.
 */
export function isQuorumActive({ configuration, id, progress }: CoreState): boolean {
  const active = new Map([...progress].map(([at, peer]) => [at, at === id || peer.recentlyActive]));
  return jointVote(configuration, active) === "won";
}
