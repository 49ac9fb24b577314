// The entry point of a thread that does one job on the files of volumes or of a copy store.
// thread.ts starts it.
import { once } from "node:events";
import { parentPort, workerData } from "node:worker_threads";
import { serializeError } from "@waggle/swarm-state/internal";
import { scrubStore } from "./scrub.ts";
import { withPeriodicGc } from "../../system/periodic-gc.ts";
import { HeldCopy } from "./held-copy.ts";
import { packHeldCopy } from "./pack.ts";
import { COPY_KEEPALIVE_MS } from "./limits.ts";
import { changesOfPoint } from "./points/rewind.ts";
import { encodeWireRecords, decodeWireRecords } from "./records.ts";
import { streamChanges, type SourceContainers } from "./sender.ts";
import { receiveStore, recordsOfStore } from "./store-transfer.ts";
import { CopyStore } from "./copy-store.ts";
import type { CopyJobs, CopyThreadMessage, CopyThreadData } from "./thread.ts";
import { unpackStore } from "./unpack.ts";

const JOBS: CopyJobs = {
  inspect: async ({ folder }) => {
    const store = await CopyStore.open(folder, progress);
    return store.inspect();
  },
  send: (request) => send(streamChanges(request, containers, progress)),
  receive: async (request) => {
    const store = await CopyStore.open(request.folder, progress);
    return store.receive(decodeWireRecords(process.stdin), request);
  },
  copyHere: async (request) => {
    const store = await CopyStore.open(request.folder, progress);
    const stored = await store.inspect();
    const base = stored?.base ?? "";
    return store.receive(streamChanges({ ...request, base }, containers, progress), request);
  },
  unpack: async ({ folder, stages, check }) =>
    unpackStore(await CopyStore.open(folder, progress), stages, progress, { check }),
  readPoint: async (request) => {
    const { folder } = await CopyStore.open(request.folder, progress);
    await send(changesOfPoint(folder, request, progress));
  },
  packHeld: ({ folder, holdId, name }) =>
    write(withPeriodicGc(packHeldCopy(new HeldCopy(folder, holdId), name, progress))),
  check: async ({ folder }) => scrubStore(await CopyStore.open(folder, progress), progress),
  sendStore: ({ folder }) => send(recordsOfStore(folder, progress)),
  receiveStore: ({ folder }) => receiveStore(folder, decodeWireRecords(process.stdin), progress),
};

function send(changes: AsyncIterable<object>): Promise<void> {
  return write(encodeWireRecords(changes));
}

async function write(output: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const data of output) {
    await new Promise((resolve) => process.stdout.write(data, resolve));
  }
}

const { name, request, stop } = workerData as CopyThreadData;
if (parentPort === null) throw new Error("this file runs only as a thread");
const port = parentPort;
const post = (message: CopyThreadMessage): void => port.postMessage(message);
let postedAtMs = performance.now();

/** Sends a periodic keepalive, and throws if the job was cancelled. Jobs call this frequently. */
function progress(): void {
  if (Atomics.load(stop, 0) === 1) throw new Error("interrupted");
  if (performance.now() - postedAtMs < COPY_KEEPALIVE_MS) return;
  postedAtMs = performance.now();
  post({ type: "progress" });
}

/** Forwards a call to the main thread, which owns the Engine client and the pause registry. */
async function call<T>(type: keyof SourceContainers, ...args: unknown[]): Promise<T> {
  post({ type, args });
  const [answer] = (await once(port, "message")) as [T];
  progress();
  return answer;
}

const containers: SourceContainers = {
  list: () => call("list"),
  pause: (ids) => call("pause", ids),
  resume: () => call("resume"),
  waitAt: (barrier) => call("waitAt", barrier),
};

try {
  post({ type: "result", value: await JOBS[name](request as never) });
} catch (error) {
  post({ type: "error", error: serializeError(error) });
}
process.exit();
