// While the tasks are paused, their processors are free. So further threads hash a large file from
// its end, until they meet the sender, which never waits for their results.
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { Worker } from "node:worker_threads";
import { HASH_BYTES, type KnownHashes, readStepHashes } from "./blocks.ts";
import { COPY_BLOCK_BYTES, COPY_STEP_BYTES } from "./limits.ts";
import { COPY_THREAD_FILE } from "./thread-file.ts";

/** More threads would only wait for the memory. */
const HASH_THREADS_MAX = 4;
/** A smaller file is read before a helper has begun. */
const SHARED_FILE_BYTES_MIN = 4 * COPY_STEP_BYTES;
const STEP_HASH_BYTES = (COPY_STEP_BYTES / COPY_BLOCK_BYTES) * HASH_BYTES;

/** The cells of a job's `control`. After them, each step has a cell that is 1 once it is hashed. */
const CELL = { sender: 0, helpers: 1, reading: 2, steps: 3 };

/** The threads that hash in a pause, including the sender's. */
export const HASH_THREADS: number = Math.min(availableParallelism(), HASH_THREADS_MAX);

/** One file, in steps of `COPY_STEP_BYTES`. Both arrays are shared. */
export interface HashJob {
  readonly type: "hash";
  readonly fd: number;
  readonly control: Int32Array;
  readonly hashes: Uint8Array;
}

export class HashHelpers implements Disposable {
  readonly #workers: readonly Worker[];

  private constructor(workers: readonly Worker[]) {
    this.#workers = workers;
  }

  /** Resolves when they are ready. A thread that fails only leaves its work to the others. */
  static async start(): Promise<HashHelpers> {
    const workers = Array.from({ length: HASH_THREADS - 1 }, () =>
      new Worker(COPY_THREAD_FILE, { workerData: "helper" }).on("error", () => undefined),
    );
    await Promise.allSettled(workers.map((worker) => once(worker, "message")));
    return new HashHelpers(workers);
  }

  /** Lets the helpers begin with an open file. Dispose of the result before closing the file. */
  share(fd: number, size: number): KnownHashes | undefined {
    if (size < SHARED_FILE_BYTES_MIN) return undefined;
    const steps = Math.floor(size / COPY_STEP_BYTES);
    const control = new Int32Array(new SharedArrayBuffer(4 * (CELL.steps + steps)));
    const hashes = Buffer.from(new SharedArrayBuffer(steps * STEP_HASH_BYTES));
    control[CELL.helpers] = steps;
    const job: HashJob = { type: "hash", fd, control, hashes };
    for (const worker of this.#workers) worker.postMessage(job);
    return {
      of(step) {
        Atomics.store(control, CELL.sender, step);
        if (step >= steps || Atomics.load(control, CELL.steps + step) === 0) return undefined;
        return hashes.subarray(step * STEP_HASH_BYTES, (step + 1) * STEP_HASH_BYTES);
      },
      [Symbol.dispose]() {
        Atomics.store(control, CELL.sender, steps);
        // After the close, the descriptor may belong to another file.
        for (let count; (count = Atomics.load(control, CELL.reading)) > 0;) {
          Atomics.wait(control, CELL.reading, count);
        }
      },
    };
  }

  [Symbol.dispose](): void {
    for (const worker of this.#workers) void worker.terminate();
  }
}

/** The work of a helper. */
export function hashFromEnd({ fd, control, hashes }: HashJob): void {
  Atomics.add(control, CELL.reading, 1);
  try {
    for (;;) {
      const step = Atomics.sub(control, CELL.helpers, 1) - 1;
      if (step <= Atomics.load(control, CELL.sender)) return;
      const target = Buffer.from(hashes.buffer, step * STEP_HASH_BYTES, STEP_HASH_BYTES);
      if (readStepHashes(fd, step, target)) Atomics.store(control, CELL.steps + step, 1);
    }
  } finally {
    Atomics.sub(control, CELL.reading, 1);
    Atomics.notify(control, CELL.reading);
  }
}
