import type { TaskState, TaskStatus } from "@waggle/swarm-state";
import { assert, isPaused, taskStateRank } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import type { Controller, StepOptions } from "../executor.ts";
import { ERROR_TEXT_CHARS_MAX } from "../limits.ts";

export interface StatusTrackerOptions {
  /** The initial status: the recorded one, or that of the assignment. */
  readonly status: TaskStatus;
  readonly clock: AgentClock;
  /** Called before `onStatus`. Must not reject. */
  readonly persist: (status: TaskStatus) => Promise<void>;
  readonly onStatus: (status: TaskStatus) => void;
}

/** A state that a task has reached. `error` and `reason` describe a failure. */
export interface Transition extends Partial<Pick<TaskStatus, "error" | "reason">> {
  readonly state: TaskState;
  /** Knows the task's container and ports. */
  readonly controller?: Controller | undefined;
}

const messages: Partial<Record<TaskState, string>> = {
  accepted: "accepted",
  preparing: "preparing",
  ready: "prepared",
  starting: "starting",
  running: "started",
  complete: "finished",
  shutdown: "shutdown",
};

/** Keeps the status of one task. It reports each change, and persists changes of the state. */
export class StatusTracker {
  /** Whether changes are no longer reported. */
  isSilent = false;
  readonly #options: StatusTrackerOptions;
  #status: TaskStatus;

  constructor(options: StatusTrackerOptions) {
    this.#options = options;
    this.#status = options.status;
  }

  get current(): TaskStatus {
    return this.#status;
  }

  /** Moves to a later state. */
  async advance({ state, error = "", reason, controller }: Transition): Promise<void> {
    const { state: before, appliedAtMs, localRestarts, volumes, listens } = this.#status;
    const isForward = taskStateRank(state) > taskStateRank(before);
    assert(isForward, `a task only moves forward, not from ${before} to ${state}`);
    const ports = controller?.ports?.() ?? this.#status.ports;
    const next: TaskStatus = {
      state,
      timestampMs: this.#options.clock.now(),
      appliedAtMs,
      // As in Docker, the message of a failed task names the last state that it reached.
      message: messages[state] ?? messages[before] ?? this.#status.message,
      error: error.slice(0, ERROR_TEXT_CHARS_MAX),
      container: controller?.status() ?? this.#status.container,
      ...(ports && { ports }),
      ...(localRestarts && { localRestarts }),
      ...(volumes && { volumes }),
      ...(listens && { listens }),
      ...(reason && { reason }),
    };
    // Steps before `starting` are simply repeated after a restart.
    if (taskStateRank(state) >= taskStateRank("starting")) await this.#options.persist(next);
    this.#set(next);
  }

  /** Shows why the task does not run. The time of the status stays. */
  explain(text: string): void {
    const message = text.slice(0, ERROR_TEXT_CHARS_MAX);
    if (message !== this.#status.message) this.#set({ ...this.#status, message });
  }

  /** Shows the progress of a step. It is not saved: after a restart the step starts again. */
  showProgress(message: string, reason: TaskStatus["reason"]): void {
    if (message === this.#status.message && reason === this.#status.reason) return;
    this.#update({ message: message.slice(0, ERROR_TEXT_CHARS_MAX), reason });
  }

  /** Shows the error of a step that is tried again. */
  showError(text: string): void {
    const error = text.slice(0, ERROR_TEXT_CHARS_MAX);
    if (error !== this.#status.error) this.#update({ error });
  }

  /** Records the container's volumes once, since they never change. */
  readonly noteVolumes: StepOptions["onVolumes"] = (volumes) => {
    if (volumes.length > 0 && this.#status.volumes === undefined) this.#update({ volumes });
  };

  readonly notePaused = (isNowPaused: boolean): void => {
    if (this.#status.state !== "running" || isNowPaused === isPaused(this.#status)) return;
    if (isNowPaused) this.#update({ message: "paused", reason: "paused" });
    else this.#update({ message: messages.running ?? "", reason: undefined });
  };

  /** The time of the status stays: it says since when the task runs. */
  readonly noteListens = (listens: boolean): void => {
    if (this.#status.state !== "running" || listens === this.#status.listens) return;
    this.#set({ ...this.#status, listens });
  };

  #update(news: Partial<Pick<TaskStatus, "message" | "error" | "reason" | "volumes">>): void {
    this.#set({ ...this.#status, ...news, timestampMs: this.#options.clock.now() });
  }

  #set(status: TaskStatus): void {
    this.#status = status;
    if (!this.isSilent) this.#options.onStatus(status);
  }
}
