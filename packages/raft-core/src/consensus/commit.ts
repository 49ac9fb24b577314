import type { LogIndex } from "../ids.ts";
import { jointIndex } from "../quorum/joint.ts";
import { broadcastAppend } from "./replicate.ts";
import { releasePostponedReads } from "./serve-read.ts";
import type { CoreState } from "./state.ts";

/**
 * Commits what a quorum has stored, if the last such entry is of the current term. Entries of
 * earlier terms are committed only along with one of the current term (Raft paper, 5.4.2). True
 * when the commit index moved.
 */
export function maybeCommit(state: CoreState): boolean {
  const quorum = jointIndex(state.configuration, (id) => state.progress.get(id)?.match ?? 0);
  if (quorum <= state.log.committed || quorum === Infinity) return false;
  const index = quorum as LogIndex;
  if (state.log.termAt(index) !== state.term) return false;
  state.log.commitTo(index);
  state.options.trace?.({ type: "commit", index, term: state.term });
  return true;
}

/**
 * Commits what a quorum has stored and sends the new commit index to all peers. True when it moved.
 */
export function advanceCommit(state: CoreState): boolean {
  if (!maybeCommit(state)) return false;
  releasePostponedReads(state);
  broadcastAppend(state);
  return true;
}
