import { NO_NODE, type NodeId, type RaftCore } from "@waggle/raft-core";
import { RaftNodeError, type RaftNodeErrorCode } from "../../errors.ts";
import { ForwardLink, type ProposalHandler } from "../../network/forwarding.ts";
import type { ReportExchange } from "../../network/report.ts";
import type { ResolvedOptions } from "../../options.ts";
import type { AppliedBatch, Applier } from "../apply/applier.ts";
import { type Attempt, type AttemptOutcome, SubmitAttempts } from "./attempts.ts";
import type { ProposalResult } from "./proposals.ts";
import type { ReadRequest } from "../reads/reads.ts";
import { whyStopped } from "../base/call-errors.ts";
import { FORWARD_REDIAL_MS, FRAME_BYTES_TARGET } from "../../limits.ts";
import { FORWARD_PROTOCOL } from "../../network/connection.ts";

/** Dependencies of {@link Submissions}. */
export interface SubmissionsDependencies {
  readonly options: ResolvedOptions;
  readonly reports: ReportExchange;
  readonly core: Pick<RaftCore, "id" | "status">;
  readonly applier: Pick<Applier, "applied">;
  /** Handles proposals locally when this node is the leader. */
  readonly offer: ProposalHandler;
  readonly schedule: () => void;
}

interface Submission extends ReadRequest {
  readonly data: Uint8Array;
  readonly settle: (outcome: ProposalResult | RaftNodeError) => void;
  /** Set while it may become an entry. There is never more than one such attempt. */
  attempt: Attempt | undefined;
}

/**
 * Calls of `submit`. Each is sent to the leader, and sent again only when that attempt is known to
 * be lost.
 */
export class Submissions {
  readonly #deps: SubmissionsDependencies;
  readonly #attempts = new SubmitAttempts();
  readonly #all = new Set<Submission>();
  /** Submissions with no attempt in flight. */
  readonly #waiting = new Set<Submission>();
  /** Forwarding links by term. The link to an earlier leader stays open for its responses. */
  readonly #links = new Map<number, ForwardLink>();
  #bytes = 0;
  #nextId = 1;
  /** After a refusal, nothing is sent until the next tick. */
  #isPaused = false;
  /** Why the last connection to a leader ended. */
  #linkFailure: unknown;

  constructor(deps: SubmissionsDependencies) {
    this.#deps = deps;
  }

  get count(): number {
    return this.#all.size;
  }

  add(data: Uint8Array, request: ReadRequest): Promise<ProposalResult> {
    const { pendingProposalsMax, pendingBytesMax } = this.#deps.options.limits;
    const { size } = this.#all;
    if (size >= pendingProposalsMax || (size > 0 && this.#bytes + data.length > pendingBytesMax)) {
      const message = `${size} submitted proposals (${this.#bytes} bytes) have no result yet`;
      return Promise.reject(new RaftNodeError("overloaded", message));
    }
    const { promise, resolve, reject } = Promise.withResolvers<ProposalResult>();
    const { signal, deadlineMs } = request;
    const abort = (): void => fail(submission, "aborted", "the caller aborted", signal?.reason);
    const settle = (outcome: ProposalResult | RaftNodeError): void => {
      if (!this.#all.delete(submission)) return;
      this.#waiting.delete(submission);
      if (submission.attempt !== undefined) this.#attempts.delete(submission.attempt);
      this.#bytes -= data.length;
      signal?.removeEventListener("abort", abort);
      if (outcome instanceof RaftNodeError) reject(outcome);
      else resolve(outcome);
    };
    const submission: Submission = { signal, deadlineMs, data, settle, attempt: undefined };
    this.#all.add(submission);
    this.#waiting.add(submission);
    this.#bytes += data.length;
    if (signal?.aborted === true) abort();
    else signal?.addEventListener("abort", abort);
    return promise;
  }

  /** Sends waiting proposals, if a leader is known and can take them. */
  flush(): void {
    if (this.#waiting.size === 0 || this.#isPaused) return;
    const { core, offer } = this.#deps;
    const { leader, term } = core.status();
    if (leader === NO_NODE) return;
    if (leader === core.id) {
      for (const submission of [...this.#waiting]) {
        const id = this.#begin(submission, term);
        offer(submission.data, term, (answer) => this.#attempts.answered(id, answer));
      }
      return;
    }
    const link = this.#linkTo(leader, term);
    if (!link.isReady) return;
    const request = { term, firstId: this.#nextId, proposals: [] as Uint8Array[] };
    let bytes = 0;
    for (const submission of this.#waiting) {
      this.#begin(submission, term);
      request.proposals.push(submission.data);
      if ((bytes += submission.data.length) >= FRAME_BYTES_TARGET) break;
    }
    link.send(request);
  }

  applied(batch: AppliedBatch): void {
    this.#attempts.applied(batch);
    for (const [term, link] of this.#links) {
      if (term >= batch.position.term) continue;
      link.destroy();
      this.#links.delete(term);
    }
  }

  restored(through: number): void {
    this.#attempts.restored(through);
  }

  tick(nowMs: number): void {
    this.#isPaused = false;
    for (const submission of this.#all) {
      if (submission.deadlineMs <= nowMs) this.#timeOut(submission);
    }
  }

  /** Rejects all calls. */
  stop(cause?: unknown): void {
    for (const submission of this.#all) {
      const code = submission.attempt === undefined ? "stopped" : "stopped-in-flight";
      fail(submission, code, whyStopped(cause), cause);
    }
    for (const link of this.#links.values()) link.destroy();
  }

  /** Starts an attempt and returns its id. */
  #begin(submission: Submission, term: number): number {
    const attempt: Attempt = {
      id: this.#nextId++,
      data: submission.data,
      term,
      after: this.#deps.applier.applied,
      place: undefined,
      onOutcome: (outcome) => this.#onOutcome(submission, outcome),
    };
    submission.attempt = attempt;
    this.#waiting.delete(submission);
    this.#attempts.add(attempt);
    return attempt.id;
  }

  #onOutcome(submission: Submission, outcome: AttemptOutcome): void {
    if (typeof outcome === "object") submission.settle(outcome);
    else if (outcome === "unknown") {
      fail(submission, "leadership-lost", "this node lost track of the proposal");
    } else {
      submission.attempt = undefined;
      if (outcome === "overloaded") {
        fail(submission, "overloaded", "the leader has too many proposals");
        return;
      }
      this.#isPaused ||= outcome === "not-leader";
      this.#waiting.add(submission);
      this.#deps.schedule();
    }
  }

  #timeOut(submission: Submission): void {
    const { leader } = this.#deps.core.status();
    if (submission.attempt !== undefined) {
      fail(submission, "timeout", "no result arrived in time");
    } else if (leader === NO_NODE) fail(submission, "timeout", "no leader was found in time");
    else {
      const message =
        `the leader, node ${leader}, did not take the proposal in time. It may be unreachable, or not accept` +
        ` ${FORWARD_PROTOCOL}; then call propose on it. Nothing changed`;
      submission.settle(
        new RaftNodeError("timeout", message, { leader, cause: this.#linkFailure }),
      );
    }
  }

  #linkTo(leader: NodeId, term: number): ForwardLink {
    const { options, reports, schedule } = this.#deps;
    const known = this.#links.get(term);
    const failure = known?.failure;
    const isDue = failure !== undefined && options.clock.now() >= failure.atMs + FORWARD_REDIAL_MS;
    if (known !== undefined && !isDue) return known;
    this.#linkFailure = failure?.cause;
    const link = new ForwardLink(leader, {
      options,
      reports,
      onReady: schedule,
      onAnswer: (id, answer) => this.#attempts.answered(id, answer),
    });
    this.#links.set(term, link);
    return link;
  }
}

/** Rejects a submission. Its outcome is unknown if and only if an attempt is in flight. */
function fail(
  { attempt, settle }: Submission,
  code: RaftNodeErrorCode,
  reason: string,
  cause?: unknown,
): void {
  const outcome = attempt === undefined ? "refused" : "unknown";
  const effect = attempt === undefined ? "nothing changed" : "it may take effect, or already has";
  settle(
    new RaftNodeError(code, `${reason}; ${effect}`, { outcome, place: attempt?.place, cause }),
  );
}
