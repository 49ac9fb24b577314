import { readFileSync, writeFileSync } from "node:fs";
import { constants } from "node:perf_hooks";
import type * as V8 from "node:v8";
import { HEAP_LARGE_BYTES, HEAP_YOUNG_BYTES_MAX } from "../base/limits.ts";

/** The heap is relaxed once the node has used this much CPU time above this share of a core. */
const HEAP_BUSY_MS = 1_000;
const HEAP_BUSY_CPU_SHARE = 0.1;

/**
 * Memory size of a machine or control group up to which the node always keeps its heap compact, and
 * compiles less code.
 */
const SMALL_MACHINE_BYTES = 1_610_612_736;
/**
 * The node's `oom_score_adj`. With -1000, the kernel could not even end a node that has taken all
 * memory.
 */
const OOM_SCORE_OF_NODE = -900;
/**
 * Least distance between the OOM scores of the node and its tasks. 500 counts as half of the
 * memory.
 */
const OOM_SCORE_GAP = 500;

/**
 * Interval at which a busy node on a larger machine chooses between a compact and a relaxed heap.
 */
export const HEAP_CHECK_MS = 2_000;

const OOM_SCORE_FILE = "/proc/self/oom_score_adj";

// V8 reads these flags at each decision, so they also work after the start. None of them limits the
// heap.
/**
 * The young generation keeps its size, and a full collection comes when the heap has grown by a
 * third.
 */
const COMPACT_HEAP = "--semi-space-growth-factor=1 --optimize-for-size";
const RELAXED_HEAP = "--semi-space-growth-factor=2 --no-optimize-for-size";
/** A relaxed heap whose young generation is large enough. */
const GROWN_HEAP = "--semi-space-growth-factor=1 --no-optimize-for-size";
/**
 * Only code that runs very often is compiled. Otherwise an idle node compiles its periodic work for
 * hours.
 */
const LATE_COMPILERS = "--invocation-count-for-maglev=5000 --invocation-count-for-turbofan=20000";
const DEFAULT_COMPILERS = "--invocation-count-for-maglev=400 --invocation-count-for-turbofan=3000";

/**
 * Sizes the heap of a process that runs only a node, and protects the process from the kernel's OOM
 * killer.
 */
export async function fitProcessToMemory(memoryBytes?: number): Promise<void> {
  lowerOomScore();
  // Client commands load this file too, and must start fast.
  const v8 = await import("node:v8");
  memoryBytes ??= (await import("@waggle/relay/internal")).memoryBytes();
  // V8 counts dead buffers as used until its background thread frees them. Copying an image would
  // cause a full GC per 32 MB.
  v8.setFlagsFromString("--no-concurrent-array-buffer-sweeping");
  // V8 follows each full GC of a quiet process with two more, of which the second frees nothing.
  v8.setFlagsFromString("--memory-reducer-gc-count=1");
  v8.setFlagsFromString(`${COMPACT_HEAP} ${LATE_COMPILERS}`);
  if (memoryBytes > SMALL_MACHINE_BYTES) adaptHeapToLoad(v8);
  else v8.setFlagsFromString("--no-sparkplug");
}

/**
 * Switches between a compact heap, which needs more garbage collections, and a relaxed one while
 * the process is busy, streams data or has a large state. Collections trigger the checks, so an
 * idle process needs no timer.
 */
export function adaptHeapToLoad(
  v8: Pick<typeof V8, "getHeapSpaceStatistics" | "getHeapStatistics" | "setFlagsFromString">,
  onCollection: (call: (isForced?: boolean) => void) => void = observeCollections,
): void {
  let flags = COMPACT_HEAP;
  let isRelaxed = false;
  let checkedAtMs = performance.now();
  /** The start does not count as work. */
  let checkedCpuMs: number | undefined;
  let busyMs = 0;
  let forcedAtMs = -Infinity;
  let isStreaming = false;
  let timer: NodeJS.Timeout | undefined;
  const setFlags = (): void => {
    const young = v8.getHeapSpaceStatistics().find((space) => space.space_name === "new_space");
    const relaxed = (young?.space_size ?? 0) < HEAP_YOUNG_BYTES_MAX ? RELAXED_HEAP : GROWN_HEAP;
    // The buffers of a stream need space in the old generation only.
    const wanted = isRelaxed ? relaxed : isStreaming ? GROWN_HEAP : COMPACT_HEAP;
    if (wanted === flags) return;
    flags = wanted;
    v8.setFlagsFromString(
      `${flags} ${flags === COMPACT_HEAP ? LATE_COMPILERS : DEFAULT_COMPILERS}`,
    );
  };
  const check = (): void => {
    const { user, system } = process.cpuUsage();
    const [nowMs, cpuMs] = [performance.now(), (user + system) / 1_000];
    const extraMs = cpuMs - (checkedCpuMs ?? cpuMs) - (nowMs - checkedAtMs) * HEAP_BUSY_CPU_SHARE;
    [checkedAtMs, checkedCpuMs] = [nowMs, cpuMs];
    busyMs = Math.min(Math.max(0, busyMs + extraMs), 2 * HEAP_BUSY_MS);
    const isBusy = busyMs > (isRelaxed ? 0 : HEAP_BUSY_MS);
    isRelaxed = isBusy || v8.getHeapStatistics().used_heap_size > HEAP_LARGE_BYTES;
    isStreaming = nowMs - forcedAtMs < HEAP_CHECK_MS;
    setFlags();
    // An idle process has no garbage collections, so a timer must detect the end of the work.
    clearTimeout(timer);
    if (isBusy || isStreaming) timer = setTimeout(check, HEAP_CHECK_MS).unref();
  };
  onCollection((isForced = false) => {
    // Only streams force collections.
    if (isForced) forcedAtMs = performance.now();
    if ((isForced && !isStreaming) || performance.now() - checkedAtMs >= HEAP_CHECK_MS) check();
    // The young generation may double with each collection.
    else setFlags();
  });
}

function observeCollections(call: (isForced: boolean) => void): void {
  const isForced = (entry: object): boolean =>
    "detail" in entry &&
    typeof entry.detail === "object" &&
    entry.detail !== null &&
    "flags" in entry.detail &&
    (Number(entry.detail.flags) & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0;
  new PerformanceObserver((list) => call(list.getEntries().some(isForced))).observe({ type: "gc" });
}

/**
 * Lowers this process's OOM score. The relay and the other helpers inherit the score. A score that
 * the operator has set stays.
 */
export function lowerOomScore(file: string = OOM_SCORE_FILE): void {
  try {
    if (readOomScore(file) === 0) writeFileSync(file, String(OOM_SCORE_OF_NODE));
  } catch {
    // Lowering the score needs CAP_SYS_RESOURCE. Without it, the tasks' scores are raised instead.
  }
}

/**
 * The OOM score at which the kernel ends a task before this process. `undefined` if the system has
 * no such scores.
 */
export function oomScoreOfTasks(file: string = OOM_SCORE_FILE): number | undefined {
  const own = readOomScore(file);
  return own === undefined ? undefined : Math.min(Math.max(0, own + OOM_SCORE_GAP), 1_000);
}

function readOomScore(file: string): number | undefined {
  try {
    return Number(readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
}
