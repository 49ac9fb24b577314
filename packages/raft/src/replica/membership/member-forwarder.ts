import { type ConfState, NO_NODE, type NodeId } from "@waggle/raft-core";
import type { CallOptions } from "../../node.ts";
import type { Replica } from "../replica.ts";
import { waitWithTimeout } from "../../clock.ts";
import { RaftNodeError } from "../../errors.ts";
import { isCode } from "../../internal/is-code.ts";
import { orAborted } from "../../internal/or-aborted.ts";
import {
  FORWARD_REDIAL_MS,
  FORWARDED_CHANGE_TIMEOUT_MS,
  FORWARDED_CHANGES_MAX,
  LEADER_TIMEOUT_MS_DEFAULT,
} from "../../limits.ts";
import { MEMBERS_PROTOCOL } from "../../network/connection.ts";
import {
  type MemberCall,
  type MemberRequest,
  type MemberResult,
  sendMemberRequest,
} from "../../network/member-requests.ts";
import { dialPeer, firstFrame } from "../../network/peer-link.ts";
import { checkCall } from "../calls/call.ts";
import { needsHandover, runMemberCall } from "./member-calls.ts";
import { abortedInFlight, type ChangeParts } from "./member-changes.ts";
import { transferLeadership } from "../calls/transfer.ts";

/** Dependencies of {@link MemberForwarder}. */
type ForwarderParts = ChangeParts & Pick<Replica, "applier" | "reports">;

interface Attempt {
  isSent: boolean;
  /** Undefined while the connection lasts. */
  outcome: MemberResult | RaftNodeError | undefined;
}

/**
 * Forwards membership changes to the leader. A call is sent again only after a refusal, so it
 * cannot undo a later one.
 */
export class MemberForwarder {
  readonly #replica: ForwarderParts;
  #attempts = 0;

  constructor(replica: ForwarderParts) {
    this.#replica = replica;
  }

  async run(call: MemberCall, options: CallOptions): Promise<ConfState> {
    const replica = this.#replica;
    const { clock, id, forwardMemberChanges } = replica.options;
    const deadlineMs = clock.now() + LEADER_TIMEOUT_MS_DEFAULT;
    let dialAtMs = -Infinity;
    let cause: RaftNodeError | undefined;
    do {
      checkCall(replica, options);
      const { leader, term } = replica.core.status();
      if (leader === id && forwardMemberChanges && needsHandover(replica, call)) {
        await transferLeadership(replica);
        continue;
      }
      // A call made on the leader is valid only during its leadership, and is never forwarded to
      // the next leader.
      if (leader === id || !forwardMemberChanges) return runMemberCall(replica, call, options);
      if (leader !== NO_NODE && clock.now() >= dialAtMs && this.#attempts < FORWARDED_CHANGES_MAX) {
        const outcome = await this.#attempt(leader, { ...call, term }, options);
        if (!(outcome instanceof RaftNodeError)) return outcome.confState;
        if (!isCode(outcome, "not-leader", "transfer-in-progress")) throw outcome;
        cause = outcome;
        dialAtMs = clock.now() + FORWARD_REDIAL_MS;
      }
      await replica.turn();
    } while (clock.now() < deadlineMs);
    throw notTaken(replica.leadership.leader, cause);
  }

  async #attempt(
    leader: NodeId,
    request: MemberRequest,
    { signal }: CallOptions,
  ): Promise<MemberResult | RaftNodeError> {
    const replica = this.#replica;
    const { clock, electionTicks, tickMs } = replica.options;
    const deadlineMs = clock.now() + FORWARDED_CHANGE_TIMEOUT_MS;
    const attempt: Attempt = { isSent: false, outcome: undefined };
    const failure = (cause?: unknown): RaftNodeError =>
      attempt.isSent ? unanswered(cause) : notTaken(leader, cause);
    const isFollowing = (): boolean =>
      replica.state === "running" && replica.leadership.leader === leader;
    const stop = new AbortController();
    this.#attempts += 1;
    const exchange = this.#exchange(leader, request, attempt, stop.signal)
      .catch(failure)
      .then((outcome) => {
        attempt.outcome = outcome;
        replica.schedule();
      });
    try {
      while (this.#isPending(attempt) && isFollowing() && clock.now() < deadlineMs) {
        await orAborted(replica.turn(), signal, abortedInFlight);
      }
      // The change itself may have removed this node or the leader, just before the response
      // arrives.
      if (attempt.isSent) await waitWithTimeout(clock, electionTicks * tickMs, exchange);
      return attempt.outcome ?? failure();
    } finally {
      this.#attempts -= 1;
      stop.abort();
    }
  }

  #isPending({ outcome }: Attempt): boolean {
    return (
      outcome === undefined || ("index" in outcome && outcome.index > this.#replica.applier.applied)
    );
  }

  async #exchange(
    leader: NodeId,
    request: MemberRequest,
    attempt: Attempt,
    stop: AbortSignal,
  ): Promise<MemberResult | RaftNodeError> {
    const connection = await dialPeer(this.#replica, leader, { protocol: MEMBERS_PROTOCOL, stop });
    try {
      const frames = connection.frames[Symbol.asyncIterator]();
      const ready = await orAborted(
        firstFrame(connection, frames, this.#replica.options.clock),
        stop,
      );
      if (ready.done === true || stop.aborted) return notTaken(leader, undefined);
      attempt.isSent = true;
      return await orAborted(sendMemberRequest(connection, frames, request), stop);
    } finally {
      connection.destroy();
    }
  }
}

function notTaken(leader: NodeId | undefined, cause: unknown): RaftNodeError {
  const message =
    leader === undefined
      ? "no leader was found for the change; check that most members run and reach each other"
      : `the leader, node ${leader}, did not take the change. It may be busy or unreachable, or not accept ${MEMBERS_PROTOCOL}; make the call there`;
  return new RaftNodeError("not-leader", message, { leader, cause });
}

function unanswered(cause: unknown): RaftNodeError {
  const message = "the leader did not answer; the change may still take effect. Repeat the call";
  return new RaftNodeError("leadership-lost", message, { outcome: "unknown", cause });
}
