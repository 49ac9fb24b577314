import type { RaftCore } from "@waggle/raft-core";
import type { ProposalHandler } from "../../network/forwarding.ts";
import type { PeerLinks } from "../../network/links.ts";
import type { ResolvedOptions } from "../../options.ts";
import type { Applier } from "../apply/applier.ts";
import type { Leadership } from "../base/leadership.ts";
import type { ProposalResult, EntryPosition, Proposals } from "./proposals.ts";
import { RaftNodeError } from "../../errors.ts";
import { isCode } from "../../internal/is-code.ts";
import { toNodeError } from "../base/call-errors.ts";
import type { ReplicaState } from "../base/state.ts";

/** Dependencies for proposing. */
export interface ProposeDependencies {
  readonly options: ResolvedOptions;
  readonly state: ReplicaState;
  readonly core: RaftCore;
  readonly leadership: Leadership;
  readonly proposals: Proposals;
  readonly applier: Applier;
  readonly links: PeerLinks;
  schedule(): void;
}

/** Queues a proposal on the leader. @throws RaftNodeError `not-leader`, `overloaded`. */
export function propose(
  replica: ProposeDependencies,
  data: Uint8Array,
  signal?: AbortSignal,
  onPlaced?: (place: EntryPosition) => void,
): Promise<ProposalResult> {
  const { leadership, applier } = replica;
  // Check only the cached leader, because this runs for every proposal. If it is stale, the core
  // rejects the proposal later.
  if (leadership.leader !== replica.core.id) leadership.check();
  if (applier.isFull(replica.options.limits)) {
    const reason = `the state machine is too slow: ${applier.queuedEntries} entries (${applier.queuedBytes} bytes) wait to be applied`;
    throw new RaftNodeError("overloaded", reason);
  }
  const applied = replica.proposals.add(data, signal, onPlaced);
  replica.schedule();
  return applied;
}

/**
 * Creates the handler for proposals from `submit`. Each gets a log position in the given term, or
 * is rejected.
 */
export function createProposalHandler(
  replica: ProposeDependencies,
  origin: "self" | "peer",
): ProposalHandler {
  return (data, term, onAnswer) => {
    let isPlaced = false;
    const onPlaced = ({ index }: EntryPosition): void => {
      isPlaced = true;
      if (origin === "peer") replica.links.coalescer.awaited(index);
      onAnswer(index);
    };
    const run = async (): Promise<void> => {
      if (replica.state !== "running" || replica.leadership.term !== term) onAnswer("not-leader");
      else await propose(replica, data, undefined, onPlaced);
    };
    run().catch((error: unknown) => {
      if (!isPlaced) onAnswer(isCode(error, "overloaded") ? "overloaded" : "not-leader");
    });
  };
}

/**
 * Calls `append`, which proposes to the core, and returns the position of the first new entry.
 * @throws RaftNodeError.
 */
export function appendAndLocate(core: RaftCore, append: () => void): EntryPosition {
  const { lastIndex, term } = core.status();
  try {
    append();
  } catch (error) {
    throw toNodeError(error);
  }
  return { index: lastIndex + 1, term };
}
