import { join } from "node:path";
import { logSlicer } from "../../execution/time-slicers.ts";
import type { UsageReading } from "../../executor.ts";
import { findControlGroup, isVersion1 } from "../../system/control-group.ts";
import { readKernelFileNow } from "../../system/files.ts";
import type { Mount } from "../../system/mount-table.ts";

const VERSION_1 = {
  cpu: { file: "cpuacct.usage", pattern: /^(\d+)/, perMs: 1e6 },
  memoryFile: "memory.usage_in_bytes",
  cachePattern: /^total_inactive_file (\d+)/m,
};
const VERSION_2 = {
  cpu: { file: "cpu.stat", pattern: /^usage_usec (\d+)/m, perMs: 1e3 },
  memoryFile: "memory.current",
  cachePattern: /^inactive_file (\d+)/m,
};

/** Resolves with `undefined` if a counter is missing. */
export type UsageReader = () => Promise<UsageReading | undefined>;

/**
 * Returns a function that reads the counters of `docker stats` from a container's control groups,
 * for a fraction of what a call costs the Engine. `undefined` if this process does not see them.
 * @param groups `/proc/PID/cgroup` of the container's process.
 */
export function createUsageReader(
  mounts: readonly Mount[],
  groups: string,
  containerId: string,
): UsageReader | undefined {
  const isV1 = isVersion1(mounts, "memory");
  const [cpuGroup, memoryGroup] = ["cpuacct", "memory"].map((controller) =>
    findControlGroup(mounts, groups, containerId, isV1 ? controller : undefined),
  );
  if (cpuGroup === undefined || memoryGroup === undefined) return undefined;
  const { cpu, memoryFile, cachePattern } = isV1 ? VERSION_1 : VERSION_2;
  return async () => {
    await logSlicer.pause();
    const cpuMs = numberIn(join(cpuGroup, cpu.file), cpu.pattern) / cpu.perMs;
    // The page cache is reclaimable.
    const bytes =
      numberIn(join(memoryGroup, memoryFile), /^(\d+)/) -
      numberIn(join(memoryGroup, "memory.stat"), cachePattern);
    return Number.isNaN(cpuMs + bytes) ? undefined : { cpuMs, memoryBytes: Math.max(0, bytes) };
  };
}

function numberIn(file: string, pattern: RegExp): number {
  return Number(pattern.exec(readKernelFileNow(file))?.[1]);
}
