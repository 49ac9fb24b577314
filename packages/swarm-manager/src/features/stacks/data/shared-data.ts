import type { ServiceSpec, View } from "@waggle/swarm-state";
import { dataPathOf } from "@waggle/swarm-state/internal";
import { isJob } from "../../../control/methods/service.ts";
import { keepsOwnData, ownVolumesOf } from "../../../planner/volumes/own-data.ts";

/**
 * Whether `next` would run a different image on data that the service has written with its current
 * spec.
 */
export function changesImageOnData(view: View, current: ServiceSpec, next: ServiceSpec): boolean {
  if (isJob(current) || isJob(next) || hasSameImage(current, next)) return false;
  const written = writableSourcesOf(current);
  const wanted = writableSourcesOf(next);
  if (wanted.some((source) => written.includes(source))) return true;
  // Users often give a new major version a new volume. The old version then finds its data as it
  // left them.
  return wanted.length === 0 && hasVolumesOfImage(view, next);
}

export function hasSameImage({ task: one }: ServiceSpec, { task: other }: ServiceSpec): boolean {
  return (
    one.container.image === other.container.image && one.container.bundle === other.container.bundle
  );
}

/** The names of its volumes, and its paths of the host. */
export function writableSourcesOf({ task }: ServiceSpec): string[] {
  return (task.container.mounts ?? [])
    .filter(({ readOnly }) => !readOnly)
    .flatMap((mount) => (mount.type === "volume" ? mount.source : dataPathOf(mount)) ?? [])
    .filter((source) => source !== "");
}

function hasVolumesOfImage(view: View, spec: ServiceSpec): boolean {
  if (!keepsOwnData(view, { spec })) return false;
  const tasks = [...view.tasksOfService(view.byName("service", spec.name)?.id ?? "")];
  return (
    ownVolumesOf(view, spec.name, 1).length > 0 ||
    tasks.some(({ status }) => (status.volumes ?? []).length > 0)
  );
}
