// What the outages of volumes with automatic failover mean for a service.
import type { Service, View, Volume, VolumeOutage } from "@waggle/swarm-state";
import { protectedVolumesOf } from "../../../planner/failover/protected-volumes.ts";
import { isLive } from "../../../planner/task-predicates.ts";
import { lastStartOf } from "../../../planner/restart-policy.ts";
import { consumersOf } from "../../../planner/volumes/pins.ts";
import { OUTAGE_AFTERMATH_MS } from "../../../rules/limits.ts";

/** An outage that has ended. */
export interface PastOutage extends VolumeOutage {
  readonly endedAtMs: number;
  readonly volume: Volume;
  /** The services that mount the volume. */
  readonly services: readonly string[];
  /** Those of them that were lost and have started again, with the time of that start. */
  readonly restartedAtMs: ReadonlyMap<string, number>;
}

/** Until when the loss of a volume's node may explain the failures of the service. */
export function outageUntilMs(view: View, service: Service): number {
  const outages = protectedVolumesOf(view, service).flatMap(({ standby }) =>
    standby?.outage?.isUnplanned === true ? standby.outage : [],
  );
  return Math.max(0, ...outages.map(({ endedAtMs = Infinity }) => endedAtMs + OUTAGE_AFTERMATH_MS));
}

export function pastOutageOf(view: View, volume: Volume): PastOutage | undefined {
  const { name, standby } = volume;
  const outage = standby?.outage;
  if (outage?.endedAtMs === undefined) return undefined;
  const { sinceMs, endedAtMs, isUnplanned } = outage;
  const tasks = consumersOf(view, name).filter(
    (task) => isLive(task) && task.jobIteration === undefined,
  );
  const restarted = tasks.filter(
    (task) =>
      isUnplanned === true && lastStartOf(task) >= sinceMs && lastStartOf(task) <= endedAtMs,
  );
  return {
    ...outage,
    endedAtMs,
    volume,
    services: tasks.map(({ service }) => service.name),
    restartedAtMs: new Map(restarted.map((task) => [task.service.name, lastStartOf(task)])),
  };
}
