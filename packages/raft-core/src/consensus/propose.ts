import { confChangeOf } from "../codec/conf-change.ts";
import type { ConfChange } from "../conf-change.ts";
import type { EntryDraft } from "../entry.ts";
import { isRaftError, RaftError, type RaftErrorDetails } from "../errors.ts";
import { type LogIndex, NO_NODE } from "../ids.ts";
import { InvariantError } from "../internal/assert.ts";
import { entriesBytes } from "../log/entry-size.ts";
import { applyChange } from "../membership/changer.ts";
import { isJoint } from "../membership/configuration.ts";
import type { ChangeObstacle, RaftTrace } from "../trace.ts";
import { appendLocal } from "./append-local.ts";
import { broadcastAppend } from "./replicate.ts";
import type { CoreState } from "./state.ts";

/** Why a proposal was refused. */
export interface ProposalRejection {
  readonly details: RaftErrorDetails;
  readonly why: string;
}

/** Why the leader may not propose this membership change now; undefined when it may. */
export function changeRefusal(state: CoreState, change: ConfChange): RaftError | undefined {
  const { configuration, pendingChangeIndex: index } = state;
  const { applied } = state.log;
  if (index > applied) {
    const details = { code: "change-in-flight", index, applied } as const;
    return new RaftError(
      details,
      `an earlier change may stand up to entry ${index}, applied is ${applied}`,
    );
  }
  // An empty change can only leave a joint configuration. With a `joint-*` transition it would
  // enter one with two equal halves.
  if (!isJoint(configuration) && change.changes.length === 0) {
    return new RaftError({ code: "not-joint" }, "there is no joint configuration to leave");
  }
  try {
    applyChange(configuration, change);
    return undefined;
  } catch (error) {
    if (isRaftError(error)) return error;
    throw error;
  }
}

function obstacleOf({ details }: RaftError): ChangeObstacle {
  switch (details.code) {
    case "change-in-flight":
      return { kind: "unapplied", index: details.index, applied: details.applied };
    case "joint-configuration":
      return { kind: "joint" };
    case "not-joint":
      return { kind: "not-joint" };
    case "unsupported-change":
      return { kind: "unsupported", reason: details.reason };
    default:
      throw new InvariantError(`a change was refused with ${details.code}`);
  }
}

/** Traces a dropped proposal. */
export function dropProposal(
  { options, term, leader, transferee }: CoreState,
  reason: DropReason,
): void {
  options.trace?.({ type: "proposal-dropped", reason, term, leader, transferee });
}

type DropReason = Extract<RaftTrace, { readonly type: "proposal-dropped" }>["reason"];
type LeaderDropReason = Extract<
  DropReason,
  "not-a-member" | "transfer-in-progress" | "uncommitted-limit"
>;

/**
 * Why the leader refuses a proposal of this size now; undefined when it accepts it. Changes
 * nothing.
 */
function proposalRefusal(
  state: CoreState,
  bytes: number,
): (ProposalRejection & { readonly details: { readonly code: LeaderDropReason } }) | undefined {
  const { progress, id, transferee, uncommittedBytes: waitingBytes } = state;
  const { maxUncommittedBytes: maxBytes } = state.options;
  if (!progress.has(id)) {
    return { details: { code: "not-a-member" }, why: "this node was removed from the group" };
  }
  if (transferee !== NO_NODE) {
    return {
      details: { code: "transfer-in-progress", transferee },
      why: `leadership goes to ${transferee}`,
    };
  }
  // When nothing else waits, a proposal of any size is accepted; otherwise a large one could never
  // be made. The core's own proposals have size 0 and are always accepted.
  const limited = waitingBytes > 0 && bytes > 0;
  if (limited && waitingBytes + bytes > maxBytes) {
    return {
      details: { code: "uncommitted-limit", bytes, waitingBytes, maxBytes },
      why: `${bytes} bytes on top of ${waitingBytes} that wait for their commit, at most ${maxBytes}`,
    };
  }
  return undefined;
}

/** Appends entries on the leader: all of them or none. */
export function proposeLocal(
  state: CoreState,
  drafts: readonly EntryDraft[],
): ProposalRejection | undefined {
  const refusal = proposalRefusal(state, entriesBytes(drafts));
  if (refusal !== undefined) {
    dropProposal(state, refusal.details.code);
    return refusal;
  }
  // Count the appended size, because that is subtracted on apply: the empty entry that replaces a
  // refused change is smaller.
  state.uncommittedBytes += entriesBytes(appendDrafts(state, drafts));
  return undefined;
}

/** Returns the entries that were appended. */
function appendDrafts(state: CoreState, drafts: readonly EntryDraft[]): readonly EntryDraft[] {
  const first = state.log.lastIndex + 1;
  const allowed = drafts.map((draft, at) => allowedDraft(state, draft, (first + at) as LogIndex));
  appendLocal(state, allowed);
  broadcastAppend(state);
  return allowed;
}

/**
 * Replaces a membership change that is not allowed now by an empty entry. The member that forwarded
 * it sees that nothing changed.
 */
function allowedDraft(state: CoreState, draft: EntryDraft, index: LogIndex): EntryDraft {
  const change = confChangeOf(draft, state.options.wireFormat);
  if (change === undefined) return draft;
  const { confState, options } = state;
  const refusal = options.validateChanges ? changeRefusal(state, change) : undefined;
  if (refusal === undefined) {
    state.pendingChangeIndex = index;
    return draft;
  }
  options.trace?.({ type: "change-refused", change, confState, obstacle: obstacleOf(refusal) });
  return { kind: "normal", data: new Uint8Array(0) };
}

/**
 * Proposes to leave a joint configuration, if this is to happen automatically. Called after each
 * apply.
 */
export function proposeAutoLeave(state: CoreState): void {
  if (state.role !== "leader" || !state.configuration.autoLeave) return;
  if (state.log.applied < state.pendingChangeIndex) return;
  const { confState, options } = state;
  const refusal = proposalRefusal(state, 0);
  if (refusal === undefined) {
    appendDrafts(state, [{ kind: "conf-change-v2", data: new Uint8Array(0) }]);
  } else dropProposal(state, refusal.details.code);
  const outcome = refusal === undefined ? "proposed" : "dropped";
  options.trace?.({ type: "auto-leave", confState, outcome });
}
