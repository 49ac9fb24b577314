// The entry point of a thread that works on the files of volumes and copy stores, one job at a
// time. thread.ts starts it.
import { getHeapStatistics } from "node:v8";
import { parentPort, workerData } from "node:worker_threads";
import { serializeError } from "@waggle/swarm-state/internal";
import { scrubStore } from "./scrub.ts";
import { withPeriodicGc } from "../../system/periodic-gc.ts";
import { hashFromEnd, type HashJob } from "./hash-helpers.ts";
import { HeldCopy } from "./held-copy.ts";
import { packHeldCopy } from "./pack.ts";
import { COPY_KEEPALIVE_MS } from "./limits.ts";
import { changesOfPoint } from "./points/rewind.ts";
import { encodeWireRecords, decodeWireRecords } from "./records.ts";
import { streamChanges, type SourceContainers } from "./sender.ts";
import { receiveStore, recordsOfStore } from "./store-transfer.ts";
import { CopyStore } from "./copy-store.ts";
import type { CallAnswer, CopyJob, CopyJobs, CopyThreadMessage } from "./thread.ts";
import type { MainThreadCalls } from "./thread.ts";
import { unpackStore } from "./unpack.ts";

/** A thread with a larger heap ends after its job, which frees that memory. */
const KEPT_HEAP_BYTES_MAX = 48 * 1024 * 1024;

const JOBS: CopyJobs = {
  inspect: async ({ folder }) => {
    const store = await CopyStore.open(folder, progress);
    return store.inspect();
  },
  send: async (request) => {
    const isZstd = request.acceptsZstd === true && request.base === "";
    await write(encodeWireRecords(streamChanges(request, containers, progress), { isZstd }));
    return { kept: request.watch.kept };
  },
  receive: async (request) => {
    const store = await CopyStore.open(request.folder, progress);
    return store.receive(decodeWireRecords(read()), request);
  },
  copyHere: async (request) => {
    const store = await CopyStore.open(request.folder, progress);
    const stored = await store.inspect();
    const base = stored?.base ?? "";
    const changes = streamChanges({ ...request, base }, containers, progress);
    return { result: await store.receive(changes, request), kept: request.watch.kept };
  },
  unpack: async ({ folder, stages, check }) =>
    unpackStore(await CopyStore.open(folder, progress), stages, progress, { check }),
  readPoint: async (request) => {
    const { folder } = await CopyStore.open(request.folder, progress);
    await send(changesOfPoint(folder, request, progress));
  },
  hold: async ({ folder, holdId }) => (await CopyStore.open(folder, progress)).hold(holdId),
  packHeld: ({ folder, holdId, name }) =>
    write(withPeriodicGc(packHeldCopy(new HeldCopy(folder, holdId), name, progress))),
  check: async ({ folder }) => scrubStore(await CopyStore.open(folder, progress), progress),
  sendStore: ({ folder }) => send(recordsOfStore(folder, progress)),
  receiveStore: ({ folder }) => receiveStore(folder, decodeWireRecords(read()), progress),
};

function send(changes: AsyncIterable<object>): Promise<void> {
  return write(encodeWireRecords(changes));
}

/** Asks for each part while the job works on the one before. */
async function* read(): AsyncGenerator<Uint8Array> {
  let next = ask("read");
  for (;;) {
    const data = (await next) as Uint8Array | undefined;
    progress();
    if (data === undefined) return;
    next = ask("read");
    yield Buffer.from(data.buffer, data.byteOffset, data.length);
  }
}

/** Produces each part while the main thread sends the one before. */
async function write(output: AsyncIterable<Uint8Array>): Promise<void> {
  let written: Promise<unknown> | undefined;
  for await (const data of output) {
    await written;
    progress();
    written = ask("write", data);
  }
  await written;
}

// Otherwise each thread prints that `node:ffi` is experimental.
process.removeAllListeners("warning");

if (parentPort === null) throw new Error("this file runs only as a thread");
const port = parentPort;
const post = (message: CopyThreadMessage): void => port.postMessage(message);
const answers = new Map<number, (value: unknown) => void>();
let lastCallId = 0;
let stop: Int32Array = new Int32Array(1);
let postedAtMs = 0;

/** Sends a periodic keepalive, and throws if the job was cancelled. Jobs call this frequently. */
function progress(): void {
  if (Atomics.load(stop, 0) === 1) throw new Error("interrupted");
  if (performance.now() - postedAtMs < COPY_KEEPALIVE_MS) return;
  postedAtMs = performance.now();
  post({ type: "progress" });
}

function ask(type: keyof MainThreadCalls, ...args: unknown[]): Promise<unknown> {
  const id = ++lastCallId;
  post({ type, id, args });
  return new Promise((resolve) => answers.set(id, resolve));
}

/** Forwards a call to the main thread, which owns the Engine client and the pause registry. */
async function call<T>(type: keyof SourceContainers, ...args: unknown[]): Promise<T> {
  const answer = (await ask(type, ...args)) as T;
  progress();
  return answer;
}

const containers: SourceContainers = {
  list: () => call("list"),
  pause: (ids) => call("pause", ids),
  resume: () => call("resume"),
  waitAt: (barrier) => call("waitAt", barrier),
};

async function run(job: CopyJob): Promise<void> {
  [stop, postedAtMs] = [job.stop, performance.now()];
  try {
    const value = await JOBS[job.name](job.request as never);
    const isSmall = getHeapStatistics().total_physical_size <= KEPT_HEAP_BYTES_MAX;
    post({ type: "result", value, isSmall });
  } catch (error) {
    post({ type: "error", error: serializeError(error) });
  }
}

port.on("message", (message: CopyJob | HashJob | CallAnswer) => {
  if (message.type === "job") void run(message);
  else if (message.type === "hash") hashFromEnd(message);
  else {
    answers.get(message.id)?.(message.value);
    answers.delete(message.id);
  }
});
// A sender begins its pause only when its helpers are ready.
if (workerData === "helper") post({ type: "progress" });
