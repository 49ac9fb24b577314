import { isStoreError, StoreError } from "../core/errors.ts";
import { checkMethods } from "./arguments.ts";
import { isLocalLog } from "./local-log.ts";
import { LogCall } from "./log-call.ts";
import type { StoreClock, WaitOptions } from "./options.ts";
import type { Log } from "./store.ts";
import { backgroundClock, systemClock } from "./system.ts";

/** The newest entry format that a member can apply; undefined if that is not known. */
export interface MemberFormat {
  readonly id: number;
  readonly supported: number | undefined;
}

/** The log of a member that is being stopped. */
export interface StoppingLog {
  submit(data: Uint8Array): Promise<unknown>;
}

type StopTask = (log: StoppingLog) => Promise<void> | undefined;

/** What the store uses of a `RaftNode`, beyond the methods of every log. */
interface RaftLog extends Log {
  status(): {
    readonly state: string;
    readonly settings: { readonly electionTicks: number; readonly tickMs: number };
    readonly memberFormats?: readonly MemberFormat[];
  };
  readStale(): { readonly leaderHeardMs: number | undefined };
  subscribe(listener: (event: { readonly type: string }) => void): unknown;
  /** Resolves when the node begins to stop. */
  whileLeader(work: () => void): Promise<void>;
  beforeStop(task: StopTask): unknown;
}

/**
 * The store's connection to its group. A log other than a Raft node is assumed to always have a
 * leader.
 */
export class Member {
  /** The clock for work that no caller awaits, such as renewals. */
  backgroundClock: StoreClock;
  /** Runs when a Raft node is stopped in good order. */
  beforeStop: StopTask | undefined;
  readonly #clock: StoreClock;
  readonly #stop = new AbortController();
  #log: Log | undefined;
  #raft: RaftLog | undefined;
  #fate: "removed" | "failed" | undefined;

  constructor(clock: StoreClock) {
    this.backgroundClock = clock;
    // Timeouts must not follow the jumps of the wall clock.
    this.#clock = {
      now: () => clock.monotonicNow?.() ?? clock.now(),
      setTimer: (delayMs, call) => clock.setTimer(delayMs, call),
    };
  }

  get isRunning(): boolean {
    return this.#log !== undefined && !this.stopped.aborted;
  }

  /** Aborts when the member is stopped or removed, or fails. */
  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  /** Whether the member has stopped without being asked to. */
  get isRemovedOrFailed(): boolean {
    return this.#fate !== undefined;
  }

  /** The formats of all members. Undefined if this release of Raft does not report them. */
  get formats(): readonly MemberFormat[] | undefined {
    return this.#raft === undefined ? [] : this.#raft.status().memberFormats;
  }

  connect(log: Log): void {
    checkMethods("the log", log, ["submit", "read"]);
    if (this.#log !== undefined) {
      throw new StoreError(
        "misuse",
        "the store has a log already; each start of a log needs a new store",
      );
    }
    this.#log = log;
    if (isLocalLog(log) && this.backgroundClock === systemClock) {
      this.backgroundClock = backgroundClock;
    }
    if (!isRaftLog(log)) return;
    this.#raft = log;
    const noteFate = (word: string): void => {
      if (word === "removed" || word === "failed") this.#fate ??= word;
    };
    log.subscribe(({ type }) => noteFate(type));
    log.beforeStop((stopping) => this.beforeStop?.(stopping));
    void log
      .whileLeader(() => undefined)
      .then(() => {
        noteFate(log.status().state);
        this.#stop.abort();
      });
  }

  /** Begins a call to the log. */
  call(options?: WaitOptions): LogCall {
    if (this.#log === undefined) {
      throw new StoreError("misuse", "the store has no log: call connect() first");
    }
    return new LogCall(this.#log, this.#clock, options);
  }

  /** Recognizes the stop of a Raft node behind a wrapper, so that background retries end. */
  noteFailure(error: unknown): void {
    if (this.#raft !== undefined || !isStoreError(error)) return;
    const code: unknown = Reflect.get(Object(error.cause), "code");
    if (code === "stopped" || code === "not-a-member") this.#stop.abort();
  }

  /** Returns the error for calls on a member that has stopped. */
  stopError(): StoreError {
    if (this.#fate === "removed") return unavailable("was removed from its group");
    return unavailable(this.#fate === "failed" ? "has failed" : "has stopped");
  }

  /** Returns an error if this member has no leader. */
  findLeaderError(): StoreError | undefined {
    if (this.stopped.aborted) return this.stopError();
    return this.#hasLeader() ? undefined : unavailable("has no leader, so its state may be stale");
  }

  #hasLeader(): boolean {
    if (this.#raft === undefined) return this.isRunning;
    const { leaderHeardMs = Infinity } = this.#raft.readStale();
    const { electionTicks, tickMs } = this.#raft.status().settings;
    // A learner starts no election, so it never forgets a silent leader.
    return leaderHeardMs < 2 * electionTicks * tickMs;
  }
}

function isRaftLog(log: Log): log is RaftLog {
  return ["status", "readStale", "subscribe", "whileLeader"].every(
    (method) => typeof Reflect.get(log, method) === "function",
  );
}

function unavailable(condition: string): StoreError {
  return new StoreError("unavailable", `this member ${condition}; use another member`);
}
