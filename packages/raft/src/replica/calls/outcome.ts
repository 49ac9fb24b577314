import type { ProposalOutcome } from "../../node.ts";
import type { ProposalPlace } from "../../errors.ts";
import type { Replica } from "../replica.ts";
import { logIndex } from "@waggle/raft-core";

/** Dependencies of {@link outcomeOf}. */
type OutcomeParts = Pick<Replica, "applier" | "core" | "turn">;

/**
 * Determines whether the entry of a term is committed at an index. After a read in a later term,
 * all entries of earlier terms that can be committed are committed, because the leader has
 * committed an entry of its own term (Raft paper, 5.4.2 and 8). While the proposal's term lasts,
 * the read is repeated.
 */
export async function outcomeOf(
  deps: OutcomeParts,
  place: ProposalPlace,
  read: () => Promise<number>,
): Promise<ProposalOutcome> {
  const { applier, core } = deps;
  for (;;) {
    const isLaterTerm = core.status().term > place.term;
    await read();
    if (place.index <= applier.applied) {
      const found = core.termAt(logIndex(place.index));
      if (found === undefined) return "forgotten";
      return found === place.term ? "applied" : "lost";
    }
    if (isLaterTerm) return "lost";
    await deps.turn();
  }
}
