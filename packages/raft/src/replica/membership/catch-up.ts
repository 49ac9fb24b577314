import type { CallOptions } from "../../node.ts";
import type { NodeId } from "@waggle/raft-core";
import type { Replica } from "../replica.ts";
import { RaftNodeError } from "../../errors.ts";
import { CATCH_UP_ROUNDS_MAX, CATCH_UP_STALL_MS, REDIAL_MS_MAX } from "../../limits.ts";
import { type CallParts, checkCall } from "../calls/call.ts";

/** The parts of the replica that show a learner's progress. */
export type CatchUpParts = CallParts &
  Pick<Replica, "core" | "commits" | "events" | "formats" | "identity" | "inbox" | "leadership">;

/** A member's replication progress at one moment. */
export interface ReplicationProgress {
  readonly nowMs: number;
  readonly match: number;
  readonly lastIndex: number;
  /** When the leader last heard from the member. */
  readonly heardMs: number;
  /** Bytes sent of the snapshot that is being transferred to the member; 0 if there is none. */
  readonly sentBytes: number;
}

/** Result of a check. `next-round`: a round started. `stalled` and `too-slow` are final. */
export type CatchUpState = "waiting" | "next-round" | "caught-up" | "stalled" | "too-slow";

/**
 * Decides whether a learner has caught up (Raft thesis, 4.2.1). A round replicates the entries that
 * the leader had at the start of the round. Once a round takes less than an election timeout, the
 * learner as a voter cannot delay the group for longer than that.
 */
export class CatchUpRounds {
  readonly #roundMsMax: number;
  #round = 0;
  #target = 0;
  #startedMs = 0;
  #match = -1;
  /** The most snapshot bytes sent since `#match` last advanced. */
  #sentBytes = 0;
  #progressedMs = 0;

  constructor(roundMsMax: number) {
    this.#roundMsMax = roundMsMax;
  }

  get round(): number {
    return this.#round;
  }

  update(progress: ReplicationProgress): CatchUpState {
    const { nowMs, match, heardMs, sentBytes } = progress;
    // A refused snapshot that is sent again is no progress until it gets further than before.
    if (match > this.#match || sentBytes > this.#sentBytes) {
      this.#sentBytes = sentBytes;
      this.#match = match;
      this.#progressedMs = nowMs;
    }
    if (this.#round === 0) return this.#begin(progress);
    // Also require a message from the learner during this round: in an idle group, its log can be
    // complete although it is down.
    if (match < this.#target || heardMs <= this.#startedMs) {
      return nowMs - this.#progressedMs > CATCH_UP_STALL_MS ? "stalled" : "waiting";
    }
    if (nowMs - this.#startedMs <= this.#roundMsMax) return "caught-up";
    return this.#round < CATCH_UP_ROUNDS_MAX ? this.#begin(progress) : "too-slow";
  }

  #begin({ nowMs, lastIndex }: ReplicationProgress): CatchUpState {
    this.#round += 1;
    this.#target = lastIndex;
    this.#startedMs = nowMs;
    return "next-round";
  }
}

/**
 * Resolves once a learner has caught up.
 * @throws RaftNodeError `not-caught-up`, `not-leader`, `unsupported-change`, …
 */
export async function untilCaughtUp(
  replica: CatchUpParts,
  id: NodeId,
  options: CallOptions,
): Promise<void> {
  const { clock, electionTicks, tickMs } = replica.options;
  const rounds = new CatchUpRounds(electionTicks * tickMs);
  const startedMs = clock.now();
  for (;;) {
    checkCall(replica, options);
    const progress = progressOf(replica, id);
    const verdict = rounds.update(progress);
    const { match, lastIndex, heardMs, nowMs } = progress;
    // A learner that is too old may never catch up. One that was just upgraded gets time to say so.
    if (heardMs > startedMs || nowMs - startedMs > 2 * REDIAL_MS_MAX) {
      replica.formats.checkPromotion(id);
    }
    if (verdict === "caught-up") return;
    if (verdict === "stalled" || verdict === "too-slow") throw notCaughtUp(replica, id, verdict);
    if (verdict === "next-round") {
      const { round } = rounds;
      replica.events.emit({ type: "member-catching-up", node: id, round, match, lastIndex });
    }
    await replica.turn();
  }
}

/** Creates the error for a learner that cannot become a voter now. */
export function notCaughtUp(
  replica: CatchUpParts,
  id: NodeId,
  reason: "stalled" | "too-slow" | "silent",
): RaftNodeError {
  const { match, lastIndex } = progressOf(replica, id);
  const reasons = {
    stalled: `it has received nothing for ${CATCH_UP_STALL_MS} ms. Check that it is running and reachable, and began with an empty store`,
    "too-slow": `it was slower than the leader in ${CATCH_UP_ROUNDS_MAX} rounds. Check its disk and network`,
    silent: "it does not answer. Check that it is running and reachable",
  };
  return new RaftNodeError(
    "not-caught-up",
    `node ${id} has ${match} of ${lastIndex} entries: ${reasons[reason]}. It stays a learner, without a vote;` +
      " repeat the call, or remove it",
    { progress: { node: id, match, lastIndex, isLearner: true } },
  );
}

function progressOf(replica: CatchUpParts, id: NodeId): ReplicationProgress {
  replica.leadership.check();
  const { peers, lastIndex } = replica.core.status();
  const peer = peers.find((other) => other.id === id);
  if (peer === undefined) {
    throw new RaftNodeError("unsupported-change", `node ${id} is not a member`);
  }
  if (
    replica.commits.removalDetector.isForeignLearner(id) ||
    replica.identity.foreignPeers.has(id)
  ) {
    const message = `node ${id} has the log of another group, and gets no vote. Remove it, and add a node with a new id, an empty store and no bootstrap`;
    throw new RaftNodeError("unsupported-change", message);
  }
  const { clock, recorder } = replica.options;
  const transfer = recorder.transfers.inProgress.find(
    (other) => other.direction === "sending" && other.peer === id,
  );
  return {
    nowMs: clock.now(),
    match: peer.match,
    lastIndex,
    heardMs: replica.inbox.heardMs(id),
    sentBytes: transfer?.doneBytes ?? 0,
  };
}
