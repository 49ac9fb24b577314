import { sleep } from "../clock.ts";
import { type Connection, encodeFilters } from "../connection.ts";
import { endpoints } from "../endpoints/table.ts";
import { ClientError } from "../errors.ts";
import { isNotFound } from "../helpers.ts";
import { retryDuringOutage } from "../outage.ts";
import type { TaskJson } from "../types/objects.ts";
import type { OneOffCreatedJson } from "../types/one-off.ts";
import { waitFor } from "../wait-for.ts";
import {
  LOST_NODE_MS_MAX,
  PENDING_MS_MAX,
  POLL_MS,
  PREPARING_MS_MAX,
  REQUEST_TIMEOUT_MS,
} from "./limits.ts";
import { ONE_OFF_RETRY_POLICY } from "./retry-policy.ts";

/**
 * The interval in which a command is renewed. The managers remove it after 45 s without a renewal.
 */
const RENEW_MS = 5_000;

const BEFORE_START = ["new", "pending", "assigned", "accepted", "preparing", "ready"];
const WHILE_RUNNING = ["starting", "running"];

/**
 * The job that runs a one-off command. This object sends keep-alive renewals until `remove` is
 * called.
 */
export class OneOffJob {
  readonly #http: Connection;
  readonly #job: OneOffCreatedJson;
  readonly #lifetime = new AbortController();
  #removal: Promise<void> | undefined;

  constructor(http: Connection, job: OneOffCreatedJson) {
    this.#http = http;
    this.#job = job;
    void this.#renew();
  }

  /**
   * Aborted when the command is removed, or its task is lost. The reason is the error for the
   * caller.
   */
  get signal(): AbortSignal {
    return this.#lifetime.signal;
  }

  /** Resolves to the task when its node has prepared it. @throws ClientError `stuck`, `refused` */
  untilPrepared(onProgress?: (task: TaskJson) => void): Promise<TaskJson> {
    const { clock } = this.#http;
    let last = { text: "", sinceMs: clock.now() };
    return waitFor({ clock, pollMs: POLL_MS, signal: this.signal }, async () => {
      const task = await this.#task();
      const { State = "new", Message = "", Err = "" } = task?.Status ?? {};
      if (task !== undefined && State === "ready") return task;
      if (!BEFORE_START.includes(State)) {
        throw this.#error("refused", `could not start: ${Err || Message}`);
      }
      const text = `${State} ${Message} ${Err}`;
      if (text !== last.text) {
        last = { text, sinceMs: clock.now() };
        if (task !== undefined) onProgress?.(task);
      }
      const limitMs = task?.NodeID ? PREPARING_MS_MAX : PENDING_MS_MAX;
      if (clock.now() - last.sinceMs <= limitMs) return undefined;
      throw this.#error("stuck", `has not started within ${limitMs / 1_000} s: ${Err || Message}`);
    });
  }

  /**
   * Waits for the end of the task.
   * @throws ClientError `refused`, `interrupted` if it has no exit code of its own.
   */
  exitCode(): Promise<number> {
    const { clock } = this.#http;
    const startMs = clock.now();
    return waitFor({ clock, pollMs: POLL_MS, signal: this.signal }, async () => {
      const { State = "", Err = "", Reason, ContainerStatus } = (await this.#task())?.Status ?? {};
      const mayStart = BEFORE_START.includes(State) && clock.now() - startMs < PENDING_MS_MAX;
      if (mayStart || WHILE_RUNNING.includes(State)) return undefined;
      if (State === "complete") return 0;
      if (Reason === "non-zero-exit" && ContainerStatus) return ContainerStatus.ExitCode;
      if (State === "rejected" || Reason === "not-started") {
        throw this.#error("refused", `could not start: ${Err}`);
      }
      throw this.#error("interrupted", `has no exit code: ${Err || `its task is ${State}`}`);
    });
  }

  /** Stops and removes the command. Never rejects: without renewals, the managers remove it too. */
  remove(reason: unknown = this.#error("interrupted", "was removed")): Promise<void> {
    this.#lifetime.abort(reason);
    return (this.#removal ??= this.#http
      .call(endpoints.removeOneOff, { params: { id: this.#job.ID }, timeoutMs: REQUEST_TIMEOUT_MS })
      .catch(() => undefined));
  }

  /** Fetches the task. Returns `undefined` until the managers have created it. */
  async #task(): Promise<TaskJson | undefined> {
    const { signal } = this;
    const { clock } = this.#http;
    const query = { filters: encodeFilters({ service: this.#job.ID }) };
    const [task] = await retryDuringOutage(ONE_OFF_RETRY_POLICY, { clock, signal }, () =>
      this.#http.json<TaskJson[]>("GET", "/tasks", {
        query,
        signal,
        timeoutMs: REQUEST_TIMEOUT_MS,
      }),
    ).catch((error: unknown) => {
      throw isNotFound(error) ? this.removedError() : error;
    });
    return task;
  }

  async #renew(): Promise<void> {
    const { signal } = this;
    const { clock } = this.#http;
    let stoppedSinceMs = Infinity;
    try {
      for (;;) {
        await sleep(clock, RENEW_MS, signal);
        await retryDuringOutage(ONE_OFF_RETRY_POLICY, { clock, signal }, () =>
          this.#http.call(endpoints.renewOneOff, {
            params: { id: this.#job.ID },
            signal,
            timeoutMs: REQUEST_TIMEOUT_MS,
          }),
        );
        const task = await this.#task();
        const isStopped =
          task?.DesiredState === "shutdown" &&
          [...BEFORE_START, ...WHILE_RUNNING].includes(task.Status.State);
        // A node that returns in time keeps its task.
        stoppedSinceMs = isStopped ? Math.min(stoppedSinceMs, clock.now()) : Infinity;
        if (clock.now() - stoppedSinceMs > LOST_NODE_MS_MAX) {
          throw this.#error(
            "interrupted",
            "was lost with its node. It may have run in part, and does not run again",
          );
        }
      }
    } catch (error) {
      await this.remove(isNotFound(error) ? this.removedError() : error);
    }
  }

  /** The error for a job or task that the managers do not find. */
  removedError(): ClientError {
    return this.#error(
      "interrupted",
      "was removed: by a user or a rollback, with its stack, or because this client was away for 45 s. It may have run in part",
    );
  }

  #error(code: ClientError["code"], what: string): ClientError {
    return new ClientError(code, `the one-off command ${this.#job.Name} ${what}`);
  }
}
