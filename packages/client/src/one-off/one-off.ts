import type { Connection } from "../connection.ts";
import { endpoints } from "../endpoints/table.ts";
import { ClientError, isClientError, messageOf } from "../errors.ts";
import type { Exec } from "../exec.ts";
import type { Output } from "../frames.ts";
import { isNotFound, onAbort } from "../helpers.ts";
import type { CallOptions } from "../options.ts";
import type { TaskJson } from "../types/objects.ts";
import type { OneOffConfigJson } from "../types/one-off.ts";
import { OneOffJob } from "./job.ts";
import { TaskStreams } from "./streams.ts";

/** Aborting `signal` stops and removes the command. */
export interface OneOffOptions extends CallOptions {
  /** Called when the status of the task changes before its start, such as during a pull. */
  readonly onProgress?: ((task: TaskJson) => void) | undefined;
}

/**
 * A one-off command that was started. The client keeps it alive until `exitCode` has settled, or
 * `remove` is called.
 */
export interface OneOff extends Exec {
  /** The name of its job, such as `shop_web-once-k3x91c`. */
  readonly name: string;
  /**
   * Continues through another connection if the current one is lost. Fails with `interrupted` if
   * bytes were lost. The command is then removed, unless it can continue without its streams:
   * `exitCode` shows which.
   */
  readonly output: AsyncIterable<Output>;
  /** Discards the unread output, waits for the end of the command, and removes it. */
  exitCode(): Promise<number>;
  /** Stops and removes the command. Never rejects. */
  remove(): Promise<void>;
}

export async function startOneOff(
  http: Connection,
  config: OneOffConfigJson,
  { onProgress, ...options }: OneOffOptions = {},
): Promise<OneOff> {
  const created = await http.call(endpoints.createOneOff, { ...options, body: config });
  const job = new OneOffJob(http, created);
  const { signal = new AbortController().signal } = options;
  onAbort(
    job.signal,
    onAbort(signal, () => void job.remove(signal.reason)),
  );
  try {
    const task = await job.untilPrepared(onProgress);
    const streams = new TaskStreams(http, task.ID, job.signal);
    const output = removingOnLoss(
      await streams.open(),
      job,
      () => config.Tty !== true && streams.isInputCut,
    );
    return {
      name: created.Name,
      stdin: streams.stdin,
      output,
      resize: (rows, columns) => {
        streams.resize(rows, columns);
        return Promise.resolve();
      },
      exitCode: async () => {
        try {
          while ((await output.next().catch(() => undefined))?.done === false);
          return await job.exitCode();
        } finally {
          await job.remove();
        }
      },
      remove: () => job.remove(),
    };
  } catch (error) {
    await job.remove();
    throw error;
  }
}

/**
 * Yields the output, and removes the command if lost streams would leave it waiting forever.
 * Otherwise it keeps running, so that a node restart need not abort a migration.
 */
async function* removingOnLoss(
  output: AsyncIterable<Output>,
  job: OneOffJob,
  isInputCut: () => boolean,
): AsyncGenerator<Output> {
  try {
    yield* output;
  } catch (cause) {
    if (isNotFound(cause)) await job.remove(job.removedError());
    job.signal.throwIfAborted();
    // The node has responded that it has closed the streams.
    const isClosed =
      isClientError(cause) && cause.code === "refused" && [0, 409].includes(cause.status);
    const keepsRunning = isClosed && !isInputCut();
    const outcome = keepsRunning
      ? "It was not stopped."
      : "It was stopped, and may have run in part.";
    const message = `the connection to the one-off command was lost: ${messageOf(cause).replace(/\.$/, "")}. ${outcome}`;
    const error = new ClientError("interrupted", message, { cause });
    if (!keepsRunning) await job.remove(error);
    throw error;
  }
}
