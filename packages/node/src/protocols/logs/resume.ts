import type { LogLine } from "@waggle/swarm-state";
import { backoffMs, forwardAbort, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { LOG_ATTEMPTS_MAX, LOG_BACKOFF, LOG_NODE_CHECK_MS, LOG_RETRY_MS_MAX } from "../limits.ts";
import { LogPosition, type LogRange } from "./position.ts";

type Lines = readonly LogLine[];

/** What the manager knows of a task and its node. */
export interface TaskFacts {
  /** Why the node cannot be dialed, if it is down or has left. */
  readonly nodeProblem: Error | undefined;
  /** Whether the node has not reported the task yet. Then it may not know the task. */
  readonly isNew: boolean;
  readonly hasEnded: boolean;
  /** Whether the task may continue when its node returns. */
  readonly isWanted: boolean;
  /** Whether the task, its service or its node was removed. */
  readonly isRemoved: boolean;
}

export interface ResumedLogOptions extends LogRange {
  readonly follow: boolean;
  /** Whether a followed log waits for its node until the task is removed. */
  readonly waitsForNode?: boolean | undefined;
  /** Called with the reason when lines are delayed, and with `undefined` when they arrive again. */
  readonly onInterruption?: ((error: unknown) => void) | undefined;
  /** Connects to the node. Ends without an error when `signal` is aborted. */
  readonly open: (
    range: LogRange,
    attempt: { readonly signal: AbortSignal; readonly onConnected: () => void },
  ) => AsyncIterable<Lines>;
  readonly facts: () => TaskFacts;
  readonly signal: AbortSignal;
  readonly clock: Clock;
}

/**
 * Reads the log of a task. After a failure it connects again, and continues after the last line.
 * With `follow`, it reads until the task has ended, also when its node restarts or is down.
 */
export function readResumed(options: ResumedLogOptions): AsyncGenerator<Lines> {
  return new ResumedLog(options).read();
}

class ResumedLog {
  readonly #options: ResumedLogOptions;
  readonly #position: LogPosition;
  /** Since the log last worked: when, and the attempts that failed or that the node refused. */
  #streak: { readonly sinceMs: number; failures: number; refusals: number };
  #hasWorked = false;
  #isInterrupted = false;
  /** The progress of the current attempt. */
  #stage: "dialing" | "connected" | "working" = "dialing";

  constructor(options: ResumedLogOptions) {
    const { sinceMs, tail, clock } = options;
    this.#options = options;
    this.#position = new LogPosition({ sinceMs, tail }, clock.now());
    this.#streak = { sinceMs: clock.awake(), failures: 0, refusals: 0 };
  }

  async *read(): AsyncGenerator<Lines> {
    const { follow, facts, signal, clock } = this.#options;
    while (!signal.aborted) {
      const { isNew } = facts();
      try {
        if ((yield* this.#attempt()) === "gap") continue;
        if (!follow || facts().hasEnded) return;
      } catch (error) {
        if (this.#judge(error, isNew) === "end") return;
      }
      await sleep(clock, backoffMs(Math.max(0, this.#streak.failures - 1), LOG_BACKOFF), signal);
    }
  }

  /** Reads from one connection. */
  async *#attempt(): AsyncGenerator<Lines, "gap" | "end"> {
    const { open, facts, follow, signal, clock } = this.#options;
    this.#stage = "dialing";
    const range = this.#position.nextRange();
    const { nodeProblem } = facts();
    if (nodeProblem !== undefined) throw nodeProblem;
    const attempt = new AbortController();
    const release = forwardAbort(signal, attempt);
    let connectedAtMs = Infinity;
    const onConnected = (): void => {
      this.#stage = "connected";
      connectedAtMs = clock.awake();
    };
    // A connection to a node that has lost its power stays open, and a quiet task sends nothing.
    const check = (): void => {
      const problem = facts().nodeProblem;
      if (problem !== undefined) attempt.abort(problem);
      else if (follow && clock.awake() - connectedAtMs >= LOG_NODE_CHECK_MS) this.#markWorking();
      cancelCheck = clock.setTimer(LOG_NODE_CHECK_MS, check);
    };
    let cancelCheck = clock.setTimer(LOG_NODE_CHECK_MS, check);
    try {
      for await (const lines of open(range, { signal: attempt.signal, onConnected })) {
        const [first] = lines;
        if (follow && first !== undefined && this.#position.mayHaveGapBefore(first)) return "gap";
        const fresh = this.#position.advance(lines);
        if (fresh.length === 0) continue;
        this.#markWorking();
        yield fresh;
      }
      attempt.signal.throwIfAborted();
      this.#markWorking();
      return "end";
    } finally {
      cancelCheck();
      release();
    }
  }

  #markWorking(): void {
    this.#stage = "working";
    this.#hasWorked = true;
    this.#streak = { sinceMs: this.#options.clock.awake(), failures: 0, refusals: 0 };
    if (this.#isInterrupted) this.#options.onInterruption?.(undefined);
    this.#isInterrupted = false;
  }

  /** Decides how to continue after a failed attempt. Throws the error if it is final. */
  #judge(error: unknown, wasNew: boolean): "retry" | "end" {
    const { facts, follow, signal, onInterruption } = this.#options;
    if (signal.aborted) return "end";
    const task = facts();
    const isNodeUp = task.nodeProblem === undefined;
    const isRefusal = isNodeUp && this.#stage !== "dialing" && error instanceof NodeError;
    // The node has removed the task, whose lines were read.
    if (follow && isRefusal && task.hasEnded && this.#hasWorked && !this.#isInterrupted) {
      return "end";
    }
    const isUnknownYet = follow && isRefusal && wasNew && !task.isRemoved;
    if (isUnknownYet) return "retry";
    this.#streak.failures += 1;
    if (isRefusal) this.#streak.refusals += 1;
    if (isRefusal ? this.#isRefusalFinal(task) : this.#isFailureFinal(task)) throw error;
    // A broken connection is no news if the next one works.
    const isNews = this.#stage !== "working" || !isNodeUp;
    if (follow && isNews && !this.#isInterrupted && (this.#hasWorked || !isRefusal)) {
      this.#isInterrupted = true;
      onInterruption?.(error);
    }
    return "retry";
  }

  /** A node refuses a log that it cannot read, but also every log while it starts. */
  #isRefusalFinal({ hasEnded }: TaskFacts): boolean {
    if (!this.#options.follow) return true;
    return (hasEnded || !this.#hasWorked) && this.#streak.refusals >= LOG_ATTEMPTS_MAX;
  }

  #isFailureFinal({ nodeProblem, isNew, isWanted, isRemoved }: TaskFacts): boolean {
    const { follow, waitsForNode = false, clock } = this.#options;
    const isExpected = waitsForNode || (isWanted && (isNew || this.#hasWorked));
    if (follow && isExpected && !isRemoved) return false;
    const { failures, sinceMs } = this.#streak;
    const isOverdue = failures > 1 && clock.awake() - sinceMs >= LOG_RETRY_MS_MAX;
    return nodeProblem !== undefined || failures >= LOG_ATTEMPTS_MAX || isOverdue;
  }
}
