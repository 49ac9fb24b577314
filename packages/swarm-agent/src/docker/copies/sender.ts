import { randomUUID } from "node:crypto";
import { mkdirSync, readdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type CopyBarrier, type CopyRequest, TaskAccessError } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { syncFileSystem } from "../../system/sync.ts";
import { changedBlocks, type DataFileState } from "./blocks.ts";
import { COPY_PASSES_MAX, COPY_KEEPALIVE_MS } from "./limits.ts";
import { type VolumeDiff, ChangeScanner } from "./change-scanner.ts";
import { type CopyRecord, type CopyHeader, readRecords, writeRecords } from "./records.ts";
import { createFreeSpaceGuard, translateDiskError } from "./free-space-guard.ts";
import { SentIndex } from "./sent-index.ts";

/**
 * A pass that takes longer is repeated before the pause, because much may have changed meanwhile.
 */
const COPY_SHORT_PASS_MS = 10_000;

/** The Linux file system type of tmpfs, where writes through `mmap` never update timestamps. */
const TMPFS = 0x01021994;

/** The containers that mount the volumes. */
export interface SourceContainers {
  /** By id, whether each runs. Leaves out those that have never started. */
  list: () => Promise<ReadonlyMap<string, boolean>>;
  pause: (ids: readonly string[]) => Promise<void>;
  /** Ends the pause, if there is one. */
  resume: () => Promise<{ pauseMs: number; hasHeld: boolean; wasLate: boolean } | undefined>;
  /** Resolves when all copies that share this snapshot time have reached the barrier. */
  waitAt: (barrier: CopyBarrier) => Promise<void>;
}

/** A volume to copy. `folder` has no link in its path. */
export type SourceVolume = CopyHeader["volumes"][number] & { readonly folder: string };

/** The volumes of one copy. */
export interface CopySource {
  readonly volumes: readonly SourceVolume[];
  /**
   * The sender's working folder for this copy store, on the volumes' file system. It contains an
   * index for each copy that the store may hold.
   */
  readonly workFolder: string;
}

/** When the node received the copy request. The snapshot time is reported relative to it. */
export interface RequestTime {
  /** By `process.hrtime`, which all threads share. Default: the start of the sender. */
  readonly askedAtNs?: bigint | undefined;
}

type Request = CopySource &
  RequestTime &
  Pick<CopyRequest, "maxPauseMs" | "isThorough" | "moment" | "mustPause"> & {
    readonly base: string;
  };

/**
 * Yields the records that bring the copy `base` up to date. Each buffer is valid until the next
 * record. Sends as much as possible while the containers run, and pauses them only if files changed
 * in the meantime.
 */
export async function* streamChanges(
  request: Request,
  containers: SourceContainers,
  progress: Progress,
): AsyncGenerator<CopyRecord> {
  const { workFolder, volumes, base, askedAtNs = process.hrtime.bigint() } = request;
  const id = randomUUID();
  // Measure from the request: on a busy node, the Engine calls and the start of this thread can
  // take seconds.
  const startMs = performance.now() - Number(process.hrtime.bigint() - askedAtNs) / 1e6;
  const scratch = join(workFolder, `${id}.work`);
  try {
    const baseIndex = await openWorkFolder(workFolder, base);
    mkdirSync(scratch);
    // Without the index of the store's copy, everything is sent.
    const index = baseIndex ?? new SentIndex();
    const described = volumes.map(({ name, identity, labels }) => ({ name, identity, labels }));
    yield { type: "head", id, base: baseIndex === undefined ? "" : base, volumes: described };

    const scanner = new ChangeScanner(volumes, index, scratch);
    const copy = { request, containers, scratch, progress, scanner };
    const send = request.moment === undefined ? sendAlone : sendWithOthers;
    const { isWhole, atMs, pauseMs } = yield* send(copy);

    await index.write(join(workFolder, id), join(scratch, "index"));
    yield { type: "end", isWhole, pauseMs, afterMs: atMs - startMs };
  } catch (error) {
    throw translateDiskError(error);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/**
 * Reads the index of the copy `base`, and deletes all else in the folder. `undefined` if that index
 * is missing or damaged.
 */
async function openWorkFolder(folder: string, base: string): Promise<SentIndex | undefined> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  let index: SentIndex | undefined;
  for (const name of readdirSync(folder)) {
    if (name === base) index = await SentIndex.read(join(folder, name));
    else rmSync(join(folder, name), { recursive: true, force: true });
  }
  return index;
}

interface SendContext {
  readonly request: Request;
  readonly containers: SourceContainers;
  readonly scanner: ChangeScanner;
  readonly scratch: string;
  readonly progress: Progress;
}

/** The result of sending a copy. `atMs` is its snapshot time. */
interface SendResult {
  readonly isWhole: boolean;
  readonly atMs: number;
  readonly pauseMs: number;
}

async function* sendAlone(copy: SendContext): AsyncGenerator<CopyRecord, SendResult> {
  return (yield* sendWithoutPause(copy)) ?? (yield* sendWithPause(copy));
}

/**
 * Sends a snapshot that is consistent with other copies: it is taken when all have reached the
 * barrier `paused`.
 */
async function* sendWithOthers(copy: SendContext): AsyncGenerator<CopyRecord, SendResult> {
  const { request, scanner } = copy;
  let idle = yield* sendWithoutPause(copy);
  const hasWaitedLong = yield* waitAt(copy, "sent");
  // After a long wait, send the new changes first, because they would prolong the pause.
  if (hasWaitedLong) {
    idle = yield* sendWithoutPause({ ...copy, request: { ...request, isThorough: false } });
  }
  if (idle === undefined || request.mustPause === true) return yield* sendWithPause(copy);

  // Files that are the same before and after that instant need no pause.
  yield* waitAt(copy, "ready");
  const atMs = performance.now();
  yield* waitAt(copy, "paused");
  if (isEmpty(await scanner.compare("unsure"))) return { ...idle, atMs };
  throw new TaskAccessError("unavailable", "the files changed during a copy without a pause");
}

/** Yields keepalives until the other copies reach the barrier. Returns whether it yielded any. */
async function* waitAt(
  { request, containers, progress }: SendContext,
  barrier: CopyBarrier,
): AsyncGenerator<CopyRecord, boolean> {
  if (request.moment === undefined) return false;
  const passed = containers.waitAt(barrier).then(() => true);
  let hasSent = false;
  while (!(await Promise.race([passed, delay(COPY_KEEPALIVE_MS, false)]))) {
    progress();
    hasSent = true;
    yield { type: "busy" };
  }
  return hasSent;
}

/**
 * Tries to send a consistent copy while the containers run. Returns `undefined` if a pause is
 * needed.
 */
async function* sendWithoutPause({
  request,
  containers,
  scanner,
  progress,
}: SendContext): AsyncGenerator<CopyRecord, SendResult | undefined> {
  const before = await containers.list();
  const wereAllStopped = runningIdsOf(before).length === 0;
  const areStillStopped = async () => wereAllStopped && (await areSame(containers, before));
  const isSynced = request.volumes.every(({ folder }) => statfsSync(folder).type !== TMPFS);
  let atMs = performance.now();
  let difference = await scanner.compare(request.isThorough ? "all" : "unsure");
  for (let pass = 1; !isEmpty(difference); pass++) {
    if (!(await areStillStopped())) await sync(request);
    yield* withCheck(scanner.send(difference, { isSynced }), progress);
    const wasShort = performance.now() - atMs < COPY_SHORT_PASS_MS;
    atMs = performance.now();
    difference = await scanner.compare((await areStillStopped()) ? "none" : "unsure");
    if (wasShort || pass === COPY_PASSES_MAX) break;
  }
  // Without a difference, each file was the same from before it was read until the last listing.
  const isWhole = isEmpty(difference);
  return isWhole || request.maxPauseMs === 0 ? { isWhole, atMs, pauseMs: 0 } : undefined;
}

/**
 * Captures the remaining changes while the containers are paused. They are sent afterwards, so a
 * slow network does not prolong the pause.
 */
async function* sendWithPause(copy: SendContext): AsyncGenerator<CopyRecord, SendResult> {
  const { request, containers, scanner, scratch, progress } = copy;
  const spool = join(scratch, "spool");
  const clones = new Map<string, DataFileState>();
  // Sync before the pause, because cloning a file waits for its dirty pages.
  await sync(request);
  const before = await containers.list();
  yield* waitAt(copy, "ready");
  await containers.pause(runningIdsOf(before));
  const atMs = performance.now();
  const spoolChanges = async (): Promise<void> => {
    const difference = await scanner.compare("unsure");
    if (difference.problem !== undefined) throw new TaskAccessError("failed", difference.problem);
    const changes = withCheck(scanner.send(difference, { isSynced: false, clones }), () => {
      progress();
      if (performance.now() - atMs > request.maxPauseMs) throw pauseTooShortError(request);
    });
    await writeRecords(spool, changes, createFreeSpaceGuard(scratch, { isTemporary: true }));
  };
  // The containers must run again before any error is thrown.
  const outcomes = await Promise.allSettled([
    request.moment === undefined ? undefined : containers.waitAt("paused"),
    spoolChanges(),
  ]);
  const { pauseMs = 0, hasHeld = false, wasLate = false } = (await containers.resume()) ?? {};
  if (wasLate) throw pauseTooShortError(request);
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  const isOfOneInstant = hasHeld && scanner.missed === 0 && (await areSame(containers, before));
  if (!isOfOneInstant) {
    throw new TaskAccessError(
      "unavailable",
      "a container started or ended in the pause, or another program wrote",
    );
  }
  yield* withCheck(readRecords<CopyRecord>(spool), progress);
  for (const [path, content] of clones) yield* withCheck(changedBlocks(path, content), progress);
  return { isWhole: true, atMs, pauseMs };
}

/** Flushes dirty pages, so that the next write through `mmap` updates its file's timestamps. */
async function sync({ volumes }: CopySource): Promise<void> {
  for (const { folder } of volumes) await syncFileSystem(folder);
}

function runningIdsOf(containers: ReadonlyMap<string, boolean>): string[] {
  return [...containers].filter(([, isRunning]) => isRunning).map(([id]) => id);
}

/** Whether no container has started or ended since. */
async function areSame(
  containers: SourceContainers,
  before: ReadonlyMap<string, boolean>,
): Promise<boolean> {
  return [...(await containers.list())].every(([id, isRunning]) => isRunning === before.get(id));
}

/** Calls `check` before it passes each record on. */
async function* withCheck(
  changes: Iterable<CopyRecord> | AsyncIterable<CopyRecord>,
  check: () => void,
): AsyncGenerator<CopyRecord> {
  for await (const change of changes) {
    check();
    yield change;
  }
}

function isEmpty({ changed, removed, problem }: VolumeDiff): boolean {
  return changed.length === 0 && removed.length === 0 && problem === undefined;
}

function pauseTooShortError({ maxPauseMs }: Request): TaskAccessError {
  return new TaskAccessError(
    "failed",
    `the changed files could not be read in a pause of ${maxPauseMs / 1_000} s. The tasks run again. Allow a longer` +
      " pause, keep Docker's volumes on XFS or btrfs, which clone files instantly, or copy a scheduled dump instead",
    { reason: "pause-too-short" },
  );
}
