import type { ResourceAmounts } from "@waggle/swarm-state";
import type { CgroupHierarchy, LimitedResource } from "./hierarchies.ts";

/** A file of a control group, and the value to write into it. */
export interface CgroupSetting {
  readonly file: string;
  readonly value: string;
  /** Whether the file may be missing, e.g. because the kernel does not count swap space. */
  readonly isOptional?: boolean;
}

const CPU_PERIOD_US = 100_000;
/** The smallest CPU quota that the kernel accepts. */
const CPU_QUOTA_US_MIN = 1_000;

/** The resources that have a limit. */
export function limitedResources({
  memoryBytes,
  nanoCpus,
  pids = 0,
}: ResourceAmounts): readonly LimitedResource[] {
  return [
    ...(memoryBytes > 0 ? (["memory"] as const) : []),
    ...(nanoCpus > 0 ? (["cpu"] as const) : []),
    ...(pids > 0 ? (["pids"] as const) : []),
  ];
}

/**
 * The settings for the limits that this hierarchy enforces. As in Docker, a task can use as much
 * swap space as memory.
 */
export function settingsFor(
  { version, resources }: CgroupHierarchy,
  limits: ResourceAmounts,
): readonly CgroupSetting[] {
  const { memoryBytes, nanoCpus, pids = 0 } = limits;
  const quotaUs = Math.max(CPU_QUOTA_US_MIN, Math.round((nanoCpus * CPU_PERIOD_US) / 1e9));
  const ofResource: Readonly<Record<LimitedResource, readonly CgroupSetting[]>> = {
    memory:
      version === 2
        ? [
            { file: "memory.max", value: `${memoryBytes}` },
            { file: "memory.swap.max", value: `${memoryBytes}`, isOptional: true },
          ]
        : [
            { file: "memory.limit_in_bytes", value: `${memoryBytes}` },
            {
              file: "memory.memsw.limit_in_bytes",
              value: `${2 * memoryBytes}`,
              isOptional: true,
            },
          ],
    cpu:
      version === 2
        ? [{ file: "cpu.max", value: `${quotaUs} ${CPU_PERIOD_US}` }]
        : [
            { file: "cpu.cfs_period_us", value: `${CPU_PERIOD_US}` },
            { file: "cpu.cfs_quota_us", value: `${quotaUs}` },
          ],
    pids: [{ file: "pids.max", value: `${pids}` }],
  };
  return limitedResources(limits)
    .filter((resource) => resources.includes(resource))
    .flatMap((resource) => ofResource[resource]);
}
