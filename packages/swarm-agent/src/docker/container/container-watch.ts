import { forwardAbort, sleep } from "@waggle/swarm-state/internal";
import { untilAborted } from "../../base/waits.ts";
import type { StepOptions } from "../../executor.ts";
import type { Container } from "../engine/container.ts";
import { inspectContainer } from "../engine/containers.ts";
import { EngineError, isEngineUnreachable } from "../engine/errors.ts";
import type { ContainerChange } from "../engine/watch.ts";
import { INSPECT_RETRY_MS } from "../limits.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { stoppedFromOutside } from "./exit.ts";
import { hasExitedUnsignalled } from "./exit-cause.ts";

/** An Engine that starts gives this exit code to the containers whose processes are gone. */
const FOUND_DEAD_EXIT_CODE = 255;

export interface ContainerWatchOptions extends Pick<
  DockerDependencies,
  "engine" | "watch" | "clock" | "bootedAtMs" | "pauses"
> {
  readonly taskId: string;
  readonly name: string;
}

/** Waits for changes of one container. */
export class ContainerWatch {
  readonly #options: ContainerWatchOptions;
  readonly #unfollow: () => void;
  readonly #waiting = new Set<AbortController>();
  #isClosed = false;
  #wasSignalled = false;
  #endedWithEngine = false;
  /** From the last `die` event. */
  #exitCode: number | undefined;
  #lastRunning: Container | undefined;
  /** Value of `watch.interruptions()` when the container was first seen running. */
  #interruptions = 0;
  /**
   * Start times of the consecutive failed health checks, excluding those that overlapped a pause.
   */
  readonly #failures = new Set<number>();
  /**
   * Whether the Engine calls the container unhealthy only because of pauses. It sends no event for
   * further failures.
   */
  #isUnhealthyFromPauses = false;

  constructor(options: ContainerWatchOptions) {
    this.#options = options;
    this.#unfollow = options.watch.follow(options.taskId, (change) => this.#handleChange(change));
  }

  /**
   * Resolves with the container when `isWanted` returns true for it; `undefined` means that it does
   * not exist or the watch was closed. While the Engine does not respond, keeps waiting: the
   * container may still run. It then calls `whileUnreachable` repeatedly, which may end the wait
   * with an error.
   */
  async until(
    isWanted: (container: Container | undefined) => boolean,
    signal: AbortSignal,
    whileUnreachable?: () => Promise<void>,
  ): Promise<Container | undefined> {
    for (;;) {
      signal.throwIfAborted();
      if (this.#isClosed) return undefined;
      const changed = new AbortController();
      this.#waiting.add(changed);
      const release = forwardAbort(signal, changed);
      try {
        const container = await this.#inspect(signal);
        if (typeof container !== "string" && isWanted(container)) return container;
        if (container === "away") await whileUnreachable?.();
        if (typeof container === "string" || this.#isUnhealthyFromPauses) {
          await sleep(this.#options.clock, INSPECT_RETRY_MS, changed.signal);
        } else await untilAborted(changed.signal);
      } finally {
        release();
        this.#waiting.delete(changed);
      }
    }
  }

  /**
   * What stopped the container from outside, if anything. The task then did not complete, even with
   * exit code 0.
   */
  interruptionOf({
    status,
    finishedAtMs,
  }: Container): "the Docker Engine" | "this machine" | undefined {
    if (status !== "exited" && status !== "dead") return undefined;
    if (this.#endedWithEngine) return "the Docker Engine";
    const { bootedAtMs, watch } = this.#options;
    if (finishedAtMs > 0 && finishedAtMs < bootedAtMs) return "this machine";
    const wasInterrupted =
      this.#lastRunning !== undefined && watch.interruptions() > this.#interruptions;
    return wasInterrupted ? "the Docker Engine" : undefined;
  }

  /**
   * Whether the Engine found the container dead at startup, as after a power failure. It then
   * reports its own start time as the exit time, and emits no event.
   * @throws ExecutorError `temporary`.
   */
  async wasFoundDead(container: Container, signal: AbortSignal): Promise<boolean> {
    const wasSeen = this.#lastRunning !== undefined || this.#exitCode !== undefined;
    if (wasSeen || container.isRunning || container.exitCode !== FOUND_DEAD_EXIT_CODE) return false;
    // The task counts as running until this returns, so wait for a late `die` event only if the
    // container started during this agent's lifetime.
    const isNew = container.startedAtMs >= performance.timeOrigin;
    return !(await hasExitedUnsignalled(this.#options, container, signal, isNew));
  }

  /**
   * Checks that the container was not stopped externally. The exit code cannot show that: a server
   * exits with 0 after `docker stop`.
   * @throws ExecutorError `interrupted` if it was, or `temporary`.
   */
  async assertNotInterrupted(container: Container, { signal }: StepOptions): Promise<void> {
    if (container.exitCode !== 0) return;
    if (this.#wasSignalled || !(await hasExitedUnsignalled(this.#options, container, signal))) {
      throw stoppedFromOutside();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#unfollow();
    this.#wake();
  }

  #handleChange(change: ContainerChange): void {
    if (change.type === "signalled") this.#wasSignalled = true;
    if (change.type === "died") this.#exitCode = change.exitCode;
    this.#wake();
  }

  #wake(): void {
    for (const waiting of this.#waiting) waiting.abort();
  }

  async #inspect(signal: AbortSignal): Promise<Container | "away" | "unknown" | undefined> {
    const { engine, name, watch } = this.#options;
    if (watch.problem() !== undefined) return this.#stateFromEvents();
    try {
      const container = await inspectContainer(engine, name, { signal });
      if (container?.isRunning === true) {
        if (this.#lastRunning === undefined) this.#interruptions = watch.interruptions();
        // It was restarted, so the events are those of an earlier run.
        if (container.pid !== (this.#lastRunning ?? container).pid) this.#exitCode = undefined;
        this.#lastRunning = container;
        this.#isUnhealthyFromPauses = this.#failsByPauses(container);
        return this.#isUnhealthyFromPauses ? { ...container, health: "starting" } : container;
      }
      if (container === undefined || container.status === "created") return container;
      // Inspect again, to find out whether the Engine's shutdown stopped the container: in that
      // case it refuses the second request.
      return await inspectContainer(engine, name, { signal });
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      return isEngineUnreachable(error) ? this.#stateFromEvents() : "unknown";
    }
  }

  /**
   * Whether the container is unhealthy only because of pauses. A health check that overlaps a pause
   * fails, and the Engine counts it. The Engine's health log is short, so the real failures are
   * collected here.
   */
  #failsByPauses({ id, health, failedChecks }: Container): boolean {
    const { count, latest, retries } = failedChecks;
    const pauses = this.#options.pauses.periodsOf(id);
    if (count <= latest.length) this.#failures.clear();
    if (health !== "unhealthy" || pauses.length === 0) return false;
    for (const { startMs, endMs } of latest) {
      const isPaused = pauses.some((pause) => pause.startMs <= endMs && startMs <= pause.endMs);
      if (!isPaused && this.#failures.size < retries) this.#failures.add(startMs);
    }
    return this.#failures.size < retries;
  }

  /**
   * Derives the container's state from events. An Engine that is shutting down refuses requests but
   * still sends events.
   */
  #stateFromEvents(): Container | "away" {
    if (this.#lastRunning === undefined || this.#exitCode === undefined) return "away";
    this.#endedWithEngine = this.#wasSignalled;
    return { ...this.#lastRunning, status: "exited", isRunning: false, exitCode: this.#exitCode };
  }
}
