import { type Mount, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import {
  externalSourcesOf,
  hostPathsOf,
  localVolumesOf,
  STACK_LABEL,
  type VolumeUser,
} from "@waggle/swarm-state/internal";

/**
 * Who the task's volume or path belongs to. A stack owns a named volume only if it has put its
 * label on the mount: otherwise the volume may be external, and must outlive `stack rm --volumes`.
 */
export function ownershipOf(task: VolumeUser, name: string): Pick<Volume, "owner" | "replica"> {
  if (externalSourcesOf(task.spec).includes(name)) return {};
  const { service, slot, spec } = task;
  const stack = service.labels[STACK_LABEL];
  const kept = task.keptVolumes?.find((each) => each.name === name);
  const replica = kept
    ? { service: service.name, slot, target: kept.target }
    : hostPathsOf(task).find((each) => each.name === name)?.replica;
  if (replica !== undefined) return { owner: stack, replica };
  const mount = spec.container.mounts?.find((each) => {
    const alone = { ...spec, container: { ...spec.container, mounts: [each] } };
    return localVolumesOf({ ...task, spec: alone, keptVolumes: undefined }).includes(name);
  });
  const owner = mount?.volume?.labels?.[STACK_LABEL] ?? (stack === undefined ? "" : undefined);
  return owner === undefined ? {} : { owner };
}

/** The stack that calls the mounted volume its own. None does if the volume is `external`. */
export function claimantOf({ type, source, volume }: Mount): string | undefined {
  return type === "volume" && source !== "" ? volume?.labels?.[STACK_LABEL] : undefined;
}

/** The stack, perhaps a removed one, that owns a volume which the mount claims for another. */
export function foreignOwnerOf(view: View, mount: Mount): string | undefined {
  const claimant = claimantOf(mount);
  if (claimant === undefined) return undefined;
  const { owner = "" } = volumeNamed(view, mount.source) ?? {};
  return owner === "" || owner === claimant ? undefined : owner;
}
