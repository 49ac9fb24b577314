import { randomUUID } from "node:crypto";
import { mkdir, readdir, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import { syncFileSystem } from "../volumes/sync-folder.ts";
import { BlockReader, type Content } from "./blocks.ts";
import { COPY_PASSES_MAX, COPY_SHORT_PASS_MS } from "./limits.ts";
import { type Difference, Passes } from "./passes.ts";
import type { Pause } from "./pause.ts";
import { type Change, type Head, readRecords, writeRecords } from "./records.ts";
import { roomIn } from "./room.ts";
import { SentIndex } from "./sent-index.ts";

/** Of Linux. Writes through `mmap` never change the times of its files. */
const TMPFS = 0x01021994;

/** The containers that mount the volumes, at one time. */
export interface Writers {
  readonly isAnyRunning: boolean;
  /** Whether none has started or ended since. */
  areSame(): Promise<boolean>;
  pause(maxMs: number): Promise<Pause>;
}

/** The volumes of one copy. */
export interface Source {
  readonly volumes: readonly (Head["volumes"][number] & { readonly folder: string })[];
  /** A folder for this store, on the file system of the volumes. It has the index of each copy that the store may have. */
  readonly workFolder: string;
  writers(): Promise<Writers>;
}

interface Request {
  readonly base: string;
  readonly maxPauseMs: number;
  readonly isThorough: boolean;
  readonly signal: AbortSignal;
}

/** The records that change the copy `base` into one of the present. Their data are valid until the next record. */
export async function* changesOf(source: Source, request: Request): AsyncGenerator<Change> {
  const { workFolder, volumes } = source;
  const [id, startMs] = [randomUUID(), performance.now()];
  const scratch = join(workFolder, `${id}.work`);
  await mkdir(workFolder, { recursive: true, mode: 0o700 });
  let known: SentIndex | undefined;
  for (const name of await readdir(workFolder))
    if (name === request.base) known = await SentIndex.read(join(workFolder, name));
    else await rm(join(workFolder, name), { recursive: true, force: true });
  const index = known ?? new SentIndex();
  await mkdir(scratch);
  try {
    const described = volumes.map(({ name, identity, labels }) => ({ name, identity, labels }));
    yield { type: "head", id, base: known ? request.base : "", volumes: described };
    const sender = new Sender(source, request, {
      index,
      scratch,
      reader: await BlockReader.create(),
    });
    const { isWhole, atMs, pauseMs } = yield* sender.run();
    await index.write(join(workFolder, id), join(scratch, "index"));
    yield { type: "end", isWhole, pauseMs, afterMs: atMs - startMs };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** `atMs` is the instant of the copy. */
type Sending = AsyncGenerator<Change, { isWhole: boolean; atMs: number; pauseMs: number }>;

/** Sends what it can while the containers run, and pauses them only if the files have changed meanwhile. */
class Sender {
  readonly #source: Source;
  readonly #request: Request;
  readonly #passes: Passes;
  readonly #reader: BlockReader;
  readonly #scratch: string;

  constructor(
    source: Source,
    request: Request,
    { index, reader, scratch }: { index: SentIndex; reader: BlockReader; scratch: string },
  ) {
    this.#source = source;
    this.#request = request;
    this.#reader = reader;
    this.#scratch = scratch;
    const folders = new Map(source.volumes.map(({ name, folder }) => [name, folder]));
    this.#passes = new Passes(folders, index, reader, scratch);
  }

  async *run(): Sending {
    const { signal, isThorough, maxPauseMs } = this.#request;
    const writers = await this.#source.writers();
    const isStill = async () => !writers.isAnyRunning && (await writers.areSame());
    const disks = await Promise.all(this.#source.volumes.map(({ folder }) => statfs(folder)));
    const isSynced = disks.every(({ type }) => type !== TMPFS);
    let atMs = performance.now();
    let difference = await this.#passes.compare(isThorough ? "all" : "unsure", signal);
    for (let pass = 1; !isEmpty(difference); pass++) {
      if (!(await isStill())) await this.#sync();
      yield* this.#passes.send(difference, { signal, isSynced });
      const isLast = pass === COPY_PASSES_MAX || performance.now() - atMs < COPY_SHORT_PASS_MS;
      atMs = performance.now();
      difference = await this.#passes.compare((await isStill()) ? "none" : "unsure", signal);
      if (isLast) break;
    }
    // Each file was the same from before it was read until the last listing.
    if (isEmpty(difference)) return { isWhole: true, atMs, pauseMs: 0 };
    if (maxPauseMs === 0) return { isWhole: false, atMs, pauseMs: 0 };
    return yield* this.#inPause();
  }

  /** Nothing is sent in the pause, so the network cannot prolong it. */
  async *#inPause(): Sending {
    const { maxPauseMs } = this.#request;
    const spool = join(this.#scratch, "spool");
    const clones = new Map<string, Content>();
    // A clone first waits for the dirty pages of its file.
    await this.#sync();
    const writers = await this.#source.writers();
    const pause = await writers.pause(maxPauseMs);
    const atMs = performance.now();
    const [failure] = await Promise.allSettled([this.#putAside(spool, clones, pause.signal)]);
    const wasLate = pause.signal.aborted;
    const { pauseMs, hasHeld } = await pause.end();
    if (wasLate)
      throw new TaskAccessError(
        "failed",
        `the changed files could not be read in a pause of ${maxPauseMs / 1_000} s. The tasks run again. Allow a longer` +
          " pause, keep Docker's volumes on XFS or btrfs, which clone files at once, or copy a scheduled dump instead",
      );
    if (failure.status === "rejected") throw failure.reason;
    if (!hasHeld || !(await writers.areSame())) throw disturbed();
    yield* readRecords<Change>(spool);
    for (const [path, content] of clones) yield* this.#reader.changes(path, content);
    return { isWhole: true, atMs, pauseMs };
  }

  async #putAside(spool: string, clones: Map<string, Content>, signal: AbortSignal): Promise<void> {
    const difference = await this.#passes.compare("unsure", signal);
    if (difference.problem !== undefined) throw new TaskAccessError("failed", difference.problem);
    const changes = this.#passes.send(difference, { signal, isSynced: false, clones });
    const room = roomIn(this.#scratch, { isTemporary: true });
    await writeRecords(spool, untilAborted(changes, signal), room);
    if (this.#passes.missed > 0) throw disturbed();
  }

  /** Makes the next write through `mmap` change the times of its file. */
  async #sync(): Promise<void> {
    for (const { folder } of this.#source.volumes) await syncFileSystem(folder);
  }
}

async function* untilAborted<T>(items: AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T> {
  for await (const item of items) {
    signal.throwIfAborted();
    yield item;
  }
}

function isEmpty({ changed, removed, problem }: Difference): boolean {
  return changed.length + removed.length === 0 && problem === undefined;
}

function disturbed(): TaskAccessError {
  return new TaskAccessError(
    "unavailable",
    "a container started or ended in the pause, or another program wrote",
  );
}
