import { join } from "node:path";
import type { Agent } from "@waggle/swarm-agent";
import { createDiskMeter, type DiskMeter } from "@waggle/swarm-agent/internal";
import type { NodeDescription } from "@waggle/swarm-state";
import { runPeriodically } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../base/context.ts";
import { engineSocketOf } from "../base/setup.ts";
import { SHARED_BLOB_FOLDER } from "../member-files.ts";
import { SpaceConditions } from "./space-conditions.ts";

/** Interval at which a node reads the free space of its disks. */
const SPACE_CHECK_MS = 15_000;

/** The meter for the disks of this node and its tasks. */
export function openDiskMeter(
  context: NodeContext,
  agent: Pick<Agent, "tasks">,
  { hostname, platform }: NodeDescription,
): DiskMeter {
  const { disk } = context.platform;
  if (disk.meter !== undefined) return disk.meter;
  const at = (name: string): string => join(context.dataDirectory, name);
  return createDiskMeter({
    directories: { docker: at("agent"), process: at("processes") },
    ownUses: async () => [
      { kind: "uploads", path: at("blobs") },
      { kind: "shared-blobs", path: at(SHARED_BLOB_FOLDER) },
      { kind: "kept-logs", path: at("kept-logs") },
      ...(await disk.list(context.dataDirectory))
        .filter((name) => name.startsWith("raft"))
        .map((name) => ({ kind: "state", path: at(name) })),
    ],
    engineSocket: () => engineSocketOf(context),
    tasks: () => agent.tasks(),
    node: { hostname, ...platform },
  });
}

/** Reports the disks that have little space as conditions, until `signal` is aborted. */
export function watchSpace(
  { conditions, diskWarningPercent = 0, logger, ticks }: NodeContext,
  meter: DiskMeter,
  signal: AbortSignal,
): void {
  if (diskWarningPercent === 0) return;
  const space = new SpaceConditions(diskWarningPercent);
  const context = { clock: ticks, logger, signal, immediate: true };
  runPeriodically(context, "measure the disks", SPACE_CHECK_MS, async () => {
    conditions.set("space", space.update(await meter.disks()));
  });
}
