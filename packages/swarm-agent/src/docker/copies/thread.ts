import { once } from "node:events";
import { PassThrough, type Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { Worker } from "node:worker_threads";
import { TaskAccessError } from "@waggle/swarm-state";
import type {
  ChangesRequest,
  CopyRequest,
  CopyStage,
  HeldVolume,
  PointRequest,
  StoredCopy,
  UnpackOptions,
} from "@waggle/swarm-state";
import {
  deserializeError,
  onAbort,
  orAborted,
  type Progress,
  type SerializedError,
} from "@waggle/swarm-state/internal";
import { withPeriodicGc } from "../../system/periodic-gc.ts";
import { pathExistsSync } from "../../system/files.ts";
import type { WatchState } from "./change-watch.ts";
import { COPY_HEAP_MB_MAX, COPY_STEP_BYTES } from "./limits.ts";
import type { RequestTime, SourceContainers, CopySource, Watched } from "./sender.ts";
import type { ReceiveResult } from "./copy-store.ts";
import type { ReceiveOptions } from "./incoming.ts";
import { COPY_THREAD_FILE } from "./thread-file.ts";
import type { UnpackedVolume } from "./unpack.ts";

/**
 * A thread waits this long for another job. Starting one costs more than a copy without changes.
 */
const THREAD_IDLE_MS = 20 * 60_000;

/** The jobs that a copy thread can run. `folder` is the path of a copy store. */
export interface CopyJobs {
  inspect(request: InStore): Promise<StoredCopy | undefined>;
  send(request: SourceRequest & ChangesRequest): Promise<KeptWatch>;
  receive(request: InStore<ReceiveOptions>): Promise<ReceiveResult>;
  copyHere(
    request: InStore<SourceRequest & ReceiveOptions>,
  ): Promise<KeptWatch & { readonly result: ReceiveResult }>;
  unpack(
    request: InStore<UnpackOptions & { readonly stages: readonly CopyStage[] }>,
  ): Promise<UnpackedVolume[]>;
  readPoint(request: InStore<PointRequest>): Promise<void>;
  hold(request: InStore<{ readonly holdId: string }>): Promise<number | undefined>;
  packHeld(request: InStore<HeldVolume>): Promise<void>;
  check(request: InStore): Promise<void>;
  sendStore(request: InStore): Promise<void>;
  receiveStore(request: InStore): Promise<void>;
}

export interface CopyJob {
  readonly type: "job";
  readonly name: keyof CopyJobs;
  readonly request: unknown;
  /**
   * Shared cancellation flag, set to 1 to stop the job. A busy thread would not receive a message.
   */
  readonly stop: Int32Array;
}

/** What a job can ask of the main thread. */
export interface MainThreadCalls extends SourceContainers {
  /** The next part of the input, or `undefined` at its end. */
  read: () => Promise<Uint8Array | undefined>;
  write: (data: Uint8Array) => Promise<void>;
}

export interface CallAnswer {
  readonly type: "answer";
  readonly id: number;
  readonly value: unknown;
}

/** A message from the worker thread. A thread whose heap `isSmall` can get another job. */
export type CopyThreadMessage =
  | { readonly type: "progress" }
  | { readonly type: "result"; readonly value: unknown; readonly isSmall: boolean }
  | { readonly type: "error"; readonly error: SerializedError }
  | { readonly type: keyof MainThreadCalls; readonly id: number; readonly args: unknown[] };

type InStore<T = unknown> = T & { readonly folder: string };
type SourceRequest = CopyRequest & CopySource & Watched & RequestTime;
type KeptWatch = Pick<WatchState, "kept">;

/** The streams and callbacks of a job. */
export interface JobConnections {
  readonly signal?: AbortSignal;
  readonly progress?: Progress;
  readonly containers?: SourceContainers;
  readonly input?: AsyncIterable<Uint8Array>;
  /** The job's output, which is left open. Destroying it stops the job. */
  readonly output?: Writable;
}

/** The one thread that waits for a job. */
let idle: { readonly worker: Worker; readonly timer: NodeJS.Timeout } | undefined;

/**
 * Runs a job in a thread of its own, and settles when the job does nothing any more. Its blocking
 * calls cost a fraction of asynchronous ones, and delay neither heartbeats nor Raft's writes. A
 * thread cannot outlive the node, as a process could.
 */
export async function runInThread<Name extends keyof CopyJobs>(
  name: Name,
  request: Parameters<CopyJobs[Name]>[0],
  connections: JobConnections,
): Promise<Awaited<ReturnType<CopyJobs[Name]>>> {
  const job = new RunningJob(takeThread(), connections);
  return (await job.run(name, request)) as Awaited<ReturnType<CopyJobs[Name]>>;
}

function takeThread(): Worker {
  const { worker, timer } = idle ?? {};
  idle = undefined;
  clearTimeout(timer);
  // The id of a thread that has ended is -1.
  if (worker !== undefined && worker.threadId >= 0) return worker;
  if (!pathExistsSync(COPY_THREAD_FILE)) {
    throw new TaskAccessError(
      "unimplemented",
      `its program lacks the file ${COPY_THREAD_FILE.pathname}`,
    );
  }
  const resourceLimits = { maxYoungGenerationSizeMb: 12, maxOldGenerationSizeMb: COPY_HEAP_MB_MAX };
  // An error between two jobs only ends the thread.
  return new Worker(COPY_THREAD_FILE, { resourceLimits }).on("error", () => undefined);
}

function keepThread(worker: Worker): void {
  const end = (): void => {
    void idle?.worker.terminate();
    clearTimeout(idle?.timer);
    idle = undefined;
  };
  end();
  worker.unref();
  idle = { worker, timer: setTimeout(end, THREAD_IDLE_MS).unref() };
}

/** A job, seen from the main thread. */
class RunningJob {
  readonly #worker: Worker;
  readonly #connections: JobConnections;
  readonly #stop = new Int32Array(new SharedArrayBuffer(4));
  readonly #input = new PassThrough({ highWaterMark: COPY_STEP_BYTES / 4 });
  readonly #parts: AsyncIterator<Uint8Array> = this.#input[Symbol.asyncIterator]();
  /** Ends the waits for the input and the output. */
  readonly #interrupted = new AbortController();
  /** The first error. Later ones are its consequences. */
  #failure: Error | undefined;
  readonly #ended = Promise.withResolvers<{ value: unknown; isSmall: boolean } | undefined>();

  constructor(worker: Worker, connections: JobConnections) {
    this.#worker = worker;
    this.#connections = connections;
  }

  /** Resolves to the result of the job. It ends a pause that the job has left. */
  async run(name: keyof CopyJobs, request: unknown): Promise<unknown> {
    const { signal, input, output, containers } = this.#connections;
    const worker = this.#worker;
    const listeners = {
      error: (error: Error) => this.#interrupt(error),
      exit: () => this.#ended.resolve(undefined),
      message: (message: CopyThreadMessage) => this.#handle(message),
    };
    for (const [event, listener] of Object.entries(listeners)) worker.on(event, listener);
    worker.ref();
    const forgetSignal = onAbort(signal, () => this.#interrupt());
    output?.once("close", () => this.#interrupt());
    if (input !== undefined) {
      pipeline(withPeriodicGc(input), this.#input).catch((error: unknown) =>
        this.#interrupt(error as Error),
      );
    }
    worker.postMessage({ type: "job", name, request, stop: this.#stop } satisfies CopyJob);

    const result = await this.#ended.promise;
    // Ending a thread closes the files that a failed job has left open.
    if (result?.isSmall !== true) await worker.terminate();
    for (const [event, listener] of Object.entries(listeners)) worker.off(event, listener);
    if (result?.isSmall === true) keepThread(worker);
    forgetSignal();
    this.#input.destroy();
    await containers?.resume();
    if (result !== undefined) return result.value;
    throw this.#failure ?? new Error("the thread of the copy has ended early");
  }

  #handle(message: CopyThreadMessage): void {
    if (message.type === "progress") this.#connections.progress?.();
    else if (message.type === "result") this.#ended.resolve(message);
    else if (message.type === "error") {
      this.#interrupt(deserializeError(message.error));
      this.#ended.resolve(undefined);
    } else void this.#answer(message);
  }

  /** Always answers, even after an error, because the thread is waiting. */
  async #answer({ type, id, args }: Extract<CopyThreadMessage, { id: number }>): Promise<void> {
    const { containers, output } = this.#connections;
    const { signal } = this.#interrupted;
    const calls: Partial<MainThreadCalls> = {
      ...containers,
      read: async () => (await orAborted(this.#parts.next(), signal)).value as Uint8Array,
      write: async (data) => {
        const part = Buffer.from(data.buffer, data.byteOffset, data.length);
        if (output?.write(part) === false) await once(output, "drain", { signal });
      },
    };
    const call = calls[type] as (...args: unknown[]) => Promise<unknown>;
    const value = await call(...args).catch((error: unknown) => this.#interrupt(error as Error));
    this.#worker.postMessage({ type: "answer", id, value } satisfies CallAnswer);
  }

  /** Tells the job to end, and frees it from waiting for its input or output. */
  #interrupt(error: Error = new TaskAccessError("unavailable", "the copy was interrupted")): void {
    this.#failure ??= error;
    Atomics.store(this.#stop, 0, 1);
    this.#interrupted.abort();
  }
}
