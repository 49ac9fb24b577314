import type { Task } from "@waggle/swarm-state";
import { orAborted, sleep } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import type { StepOptions } from "../executor.ts";

/** Poll interval of a task that waits for a missing disk. */
export const MISSING_DISK_CHECK_MS = 2_000;

/** As `Executor.missingDiskOf`. */
export type MissingDiskOf = (task: Task, options: StepOptions) => Promise<string | undefined>;

interface DiskWaitOptions {
  readonly task: Task;
  readonly clock: AgentClock;
  readonly missingDiskOf: MissingDiskOf;
}

/**
 * Resolves when the disks with the task's data are mounted. The task does not fail meanwhile,
 * because that would use up the attempts of its restart policy, or let it start on another node
 * without its data.
 */
export async function untilDisksAreMounted(
  { task, clock, missingDiskOf }: DiskWaitOptions,
  options: StepOptions,
): Promise<void> {
  const { signal, onProgress } = options;
  for (let hasWaited = false; ; hasWaited = true) {
    const missingDisk = await orAborted(missingDiskOf(task, options), signal);
    if (missingDisk === undefined) {
      if (hasWaited) onProgress?.("no longer waits for its disk");
      return;
    }
    onProgress?.(missingDisk, "waits-for-disk");
    await sleep(clock, MISSING_DISK_CHECK_MS, signal);
    signal.throwIfAborted();
  }
}
