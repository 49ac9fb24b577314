import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type CopyBarrier, type CopyRequest, TaskAccessError } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { COPY_PASSES_MAX, COPY_KEEPALIVE_MS } from "./limits.ts";
import { ChangeScanner } from "./change-scanner.ts";
import { ChangeWatch, type WatchState } from "./change-watch.ts";
import type { RescanMode, VolumeDiff } from "./comparison.ts";
import { DamagedDatabaseError } from "./database.ts";
import { type CopyRecord, type CopyHeader, readRecords, writeRecords } from "./records.ts";
import { createFreeSpaceGuard, translateDiskError } from "./free-space-guard.ts";
import { HashHelpers } from "./hash-helpers.ts";
import { SentIndex } from "./sent-index.ts";
import { flushFileSystem } from "./sync.ts";

/**
 * A pass that takes longer is repeated before the pause, because much may have changed meanwhile.
 */
const COPY_SHORT_PASS_MS = 10_000;

/** A pause that is likely to be shorter is not worth another pass, or more threads. */
const COPY_SHORT_PAUSE_MS = 20;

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
  /** The sender's working folder for this copy store, on the volumes' file system. */
  readonly workFolder: string;
}

/** What the node knows of the changes since its last copy. The sender updates it. */
export interface Watched {
  readonly watch: WatchState;
}

/** When the node received the copy request. The snapshot time is reported relative to it. */
export interface RequestTime {
  /** By `process.hrtime`, which all threads share. Default: the start of the sender. */
  readonly askedAtNs?: bigint | undefined;
}

type Request = CopySource &
  Watched &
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
    // Without the index of the store's copy, everything is sent.
    using index = await SentIndex.open(workFolder, base);
    const watched = volumes.map(({ name, folder }) => ({
      name,
      root: Buffer.from(folder).toString("latin1"),
    }));
    using watch = new ChangeWatch(watched, index.base.id, request.watch);
    const described = volumes.map(({ name, identity, labels }) => ({ name, identity, labels }));
    yield { type: "head", id, base: index.base.id, volumes: described };

    const scanner = new ChangeScanner({ volumes: watched, index, watch }, scratch);
    const copy = { request, containers, scratch, progress, scanner, watch };
    const send = request.moment === undefined ? sendAlone : sendWithOthers;
    const { isWhole, atMs, pauseMs } = yield* send(copy);

    index.commit(
      id,
      volumes.map(({ name }) => name),
    );
    watch.keepFor(id, scanner.unsent, (inode) => index.pathsOf(inode).length);
    yield { type: "end", isWhole, pauseMs, afterMs: atMs - startMs };
  } catch (error) {
    if (error instanceof DamagedDatabaseError) SentIndex.remove(workFolder);
    throw translateDiskError(error);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

interface SendContext {
  readonly request: Request;
  readonly containers: SourceContainers;
  readonly scanner: ChangeScanner;
  readonly watch: ChangeWatch;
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
  const { request, scanner, progress } = copy;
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
  if (isEmpty(scanner.compare("unsure", progress))) return { ...idle, atMs };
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
 * @throws TaskAccessError if that pause would be too long.
 */
async function* sendWithoutPause(
  copy: SendContext,
): AsyncGenerator<CopyRecord, SendResult | undefined> {
  const { request, containers, scanner, watch, progress } = copy;
  const before = await containers.list();
  const wereAllStopped = runningIdsOf(before).length === 0;
  const areStillStopped = async () => wereAllStopped && (await areSame(containers, before));
  const isSynced = request.volumes.every(({ folder }) => statfsSync(folder).type !== TMPFS);
  const compare = (mode: RescanMode): VolumeDiff => {
    watch.forgetClosedFiles();
    return scanner.compare(mode, progress);
  };
  let atMs = performance.now();
  let difference = compare(request.isThorough ? "all" : "unsure");
  for (let pass = 1; !isEmpty(difference); pass++) {
    if (!(await areStillStopped())) sync(request);
    yield* withCheck(scanner.send(difference, { isSynced }), progress);
    const wasShort = performance.now() - atMs < COPY_SHORT_PASS_MS;
    const mode = (await areStillStopped()) ? "none" : "unsure";
    atMs = performance.now();
    difference = compare(mode);
    if (pass === COPY_PASSES_MAX || (wasShort && !isWorthAnotherPass(copy, pass))) break;
  }
  // Without a difference, each file was the same from before it was read until the last comparison.
  const isWhole = isEmpty(difference);
  if (isWhole || request.maxPauseMs === 0) return { isWhole, atMs, pauseMs: 0 };
  const { leastMs } = scanner.forecast();
  if (leastMs > request.maxPauseMs && !wereAllStopped) throw pauseTooShortError(request, leastMs);
  return undefined;
}

/**
 * Whether another pass would shorten the pause, because the changes get fewer. A pause that seems
 * too long gets a second pass too, because the first may have read from the disk.
 */
function isWorthAnotherPass({ request, scanner }: SendContext, passes: number): boolean {
  if (request.maxPauseMs === 0) return false;
  const { likelyMs, leastMs, lastPassMs } = scanner.forecast();
  if (likelyMs > request.maxPauseMs && (passes === 1 || leastMs <= request.maxPauseMs)) return true;
  return likelyMs > COPY_SHORT_PAUSE_MS && likelyMs < lastPassMs / 2;
}

/**
 * Captures the remaining changes while the containers are paused. They are sent afterwards, so a
 * slow network does not prolong the pause.
 */
async function* sendWithPause(copy: SendContext): AsyncGenerator<CopyRecord, SendResult> {
  const { request, containers, scanner, watch, scratch, progress } = copy;
  mkdirSync(scratch, { recursive: true });
  const spool = join(scratch, "spool");
  const isLong = scanner.forecast().likelyMs > COPY_SHORT_PAUSE_MS;
  using helpers = isLong ? await HashHelpers.start() : undefined;
  // Sync before the pause, because cloning a file waits for its dirty pages.
  sync(request);
  watch.readEvents();
  watch.forgetClosedFiles();
  const before = await containers.list();
  yield* waitAt(copy, "ready");
  await containers.pause(runningIdsOf(before));
  const atMs = performance.now();
  const checkTime = (): void => {
    progress();
    if (performance.now() - atMs > request.maxPauseMs) throw pauseTooShortError(request);
  };
  const spoolChanges = async (): Promise<void> => {
    const difference = scanner.compare("unsure", checkTime);
    const records = scanner.send(difference, { isSynced: false, isPaused: true, helpers });
    const changes = withCheck(records, checkTime);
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
  yield* withCheck(scanner.sendClones(), progress);
  return { isWhole: true, atMs, pauseMs };
}

/** Flushes dirty pages, so that the next write through `mmap` updates its file's timestamps. */
function sync({ volumes }: CopySource): void {
  for (const { folder } of volumes) flushFileSystem(folder);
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

function isEmpty({ changed, removed }: VolumeDiff): boolean {
  return changed.size === 0 && removed.size === 0;
}

/** @param foreseenMs - Set if the pause has not begun. */
function pauseTooShortError({ maxPauseMs }: Request, foreseenMs?: number): TaskAccessError {
  const outcome =
    foreseenMs === undefined
      ? "The tasks run again"
      : `They take ${(foreseenMs / 1_000).toFixed(1)} s, so the tasks were not paused`;
  return new TaskAccessError(
    "failed",
    `the changed files could not be read in a pause of ${maxPauseMs / 1_000} s. ${outcome}. Allow a longer` +
      " pause, keep Docker's volumes on XFS or btrfs, which clone files instantly, or copy a scheduled dump instead",
    { reason: "pause-too-short" },
  );
}
