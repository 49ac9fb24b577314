import type { Writable } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { Worker } from "node:worker_threads";
import { TaskAccessError } from "@waggle/swarm-state";
import type {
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
  type Progress,
  type SerializedError,
} from "@waggle/swarm-state/internal";
import { withPeriodicGc } from "../../system/periodic-gc.ts";
import { pathExistsSync } from "../../system/files.ts";
import { COPY_HEAP_MB_MAX } from "./limits.ts";
import type { RequestTime, SourceContainers, CopySource } from "./sender.ts";
import type { ReceiveResult } from "./copy-store.ts";
import type { UnpackedVolume } from "./unpack.ts";

/** The worker thread's entry point. A bundled build must ship it beside its other files. */
const FILE = new URL(
  `copy-thread.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`,
  import.meta.url,
);

/** The jobs that a copy thread can run. `folder` is the path of a copy store. */
export interface CopyJobs {
  inspect(request: InStore): Promise<StoredCopy | undefined>;
  send(request: CopyRequest & CopySource & RequestTime & { readonly base: string }): Promise<void>;
  receive(request: InStore<CopyRequest>): Promise<ReceiveResult>;
  copyHere(request: InStore<CopyRequest & CopySource & RequestTime>): Promise<ReceiveResult>;
  unpack(
    request: InStore<UnpackOptions & { readonly stages: readonly CopyStage[] }>,
  ): Promise<UnpackedVolume[]>;
  readPoint(request: InStore<PointRequest>): Promise<void>;
  packHeld(request: InStore<HeldVolume>): Promise<void>;
  check(request: InStore): Promise<void>;
  sendStore(request: InStore): Promise<void>;
  receiveStore(request: InStore): Promise<void>;
}

export interface CopyThreadData {
  readonly name: keyof CopyJobs;
  readonly request: unknown;
  /**
   * Shared cancellation flag, set to 1 to stop the job. A busy thread would not receive a message.
   */
  readonly stop: Int32Array;
}

/** A message from the worker thread. Only calls to `SourceContainers` get a response. */
export type CopyThreadMessage =
  | { readonly type: "progress" }
  | { readonly type: "result"; readonly value: unknown }
  | { readonly type: "error"; readonly error: SerializedError }
  | { readonly type: keyof SourceContainers; readonly args: readonly unknown[] };

type InStore<T = unknown> = T & { readonly folder: string };

/** The streams and callbacks of a job. */
export interface JobConnections {
  readonly signal?: AbortSignal;
  readonly progress?: Progress;
  readonly containers?: SourceContainers;
  readonly input?: AsyncIterable<Uint8Array>;
  /** The job's output, which is left open. Destroying it stops the job. */
  readonly output?: Writable;
}

/**
 * Runs a job in a thread of its own, and settles when that has ended. Its blocking calls cost a
 * fraction of asynchronous ones, and delay neither heartbeats nor Raft's writes. A thread cannot
 * outlive the node, as a process could.
 */
export async function runInThread<Name extends keyof CopyJobs>(
  name: Name,
  request: Parameters<CopyJobs[Name]>[0],
  connections: JobConnections,
): Promise<Awaited<ReturnType<CopyJobs[Name]>>> {
  if (!pathExistsSync(FILE)) {
    throw new TaskAccessError("unimplemented", `its program lacks the file ${FILE.pathname}`);
  }
  const thread = new JobThread(name, request, connections);
  return (await thread.untilEnded()) as Awaited<ReturnType<CopyJobs[Name]>>;
}

/** A thread with one job, seen from the main thread. */
class JobThread {
  readonly #connections: JobConnections;
  readonly #stop = new Int32Array(new SharedArrayBuffer(4));
  readonly #worker: Worker & { readonly stdin: Writable };
  readonly #forgetSignal: () => void;
  /** The first error. Later ones are its consequences. */
  #failure: Error | undefined;
  #result: { readonly value: unknown } | undefined;

  constructor(name: keyof CopyJobs, request: unknown, connections: JobConnections) {
    this.#connections = connections;
    this.#worker = new Worker(FILE, {
      workerData: { name, request, stop: this.#stop } satisfies CopyThreadData,
      stdin: true,
      stdout: true,
      resourceLimits: { maxYoungGenerationSizeMb: 12, maxOldGenerationSizeMb: COPY_HEAP_MB_MAX },
    }) as Worker & { readonly stdin: Writable };
    this.#forgetSignal = onAbort(connections.signal, () => this.#interrupt());
    this.#connectInput();
    this.#connectOutput();
    this.#worker.on("error", (error: Error) => this.#interrupt(error));
    this.#worker.on("message", (message: CopyThreadMessage) => this.#handle(message));
  }

  /**
   * Resolves to the result of the job. It ends a pause that the job has left. Call it immediately,
   * and only once.
   */
  async untilEnded(): Promise<unknown> {
    await new Promise((resolve) => this.#worker.on("exit", resolve));
    await finished(this.#worker.stdout);
    this.#forgetSignal();
    this.#worker.stdin.destroy();
    await this.#connections.containers?.resume();
    if (this.#result !== undefined) return this.#result.value;
    throw this.#failure ?? new Error("the thread of the copy has ended early");
  }

  #connectInput(): void {
    const { input } = this.#connections;
    const { stdin } = this.#worker;
    if (input === undefined) return;
    pipeline(withPeriodicGc(input), stdin, { end: false }).then(
      () => stdin.end(),
      (error: unknown) => this.#interrupt(error as Error),
    );
  }

  #connectOutput(): void {
    const { output } = this.#connections;
    if (output === undefined) {
      this.#worker.stdout.resume();
      return;
    }
    output.once("close", () => this.#interrupt());
    this.#worker.stdout.pipe(output, { end: false });
  }

  #handle(message: CopyThreadMessage): void {
    if (message.type === "progress") this.#connections.progress?.();
    else if (message.type === "result") this.#result = message;
    else if (message.type === "error") this.#interrupt(deserializeError(message.error));
    else void this.#answer(message.type, message.args);
  }

  /**
   * Handles a call from the thread. Always responds, even after an error, because the thread is
   * waiting.
   */
  async #answer(method: keyof SourceContainers, args: readonly unknown[]): Promise<void> {
    const call = this.#connections.containers?.[method] as (...args: unknown[]) => Promise<unknown>;
    const answer = await call(...args).catch((error: unknown) => this.#interrupt(error as Error));
    this.#worker.postMessage(answer);
  }

  /** Tells the job to end, and frees it from waiting for its input or output. */
  #interrupt(error: Error = new TaskAccessError("unavailable", "the copy was interrupted")): void {
    this.#failure ??= error;
    Atomics.store(this.#stop, 0, 1);
    this.#worker.stdin.end();
    this.#worker.stdout.unpipe().resume();
  }
}
