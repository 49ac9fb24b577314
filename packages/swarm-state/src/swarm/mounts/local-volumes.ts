import type { Mount } from "../objects/mount.ts";
import type { TaskSpec } from "../objects/task-spec.ts";
import type { Task } from "../objects/task.ts";
import type { TemplateTask } from "../templates/context.ts";
import { TemplateError } from "../templates/errors.ts";
import { createExpander, SAMPLE_NODE } from "../templates/spec-templates.ts";

/**
 * Label that controls pinning. On a service, `true` pins its local volumes and `false` ignores
 * pins. On a mount's volume, `false` exempts that volume.
 */
export const PIN_VOLUMES_LABEL = "waggle.pin-volumes";

/** Volume label: `true` means that the volume must already exist. No node creates it. */
export const EXTERNAL_VOLUME_LABEL = "waggle.external";

/** Service label: `true` lets a start-first update share a replica's volumes between two tasks. */
export const SHARE_VOLUMES_LABEL = "waggle.share-volumes";

const NONE: readonly string[] = Object.freeze([]);
const OTHER_NODE = { hostname: "other", os: "other", architecture: "other" };

/** Whether the Docker Engine accepts the name for a volume, and it fits into a file name. */
export function isVolumeName(name: string): boolean {
  return /^[a-zA-Z0-9][\w.-]{1,254}$/.test(name);
}

/** The names of the spec's volumes whose data are on one node. They may contain templates. */
export function localSourcesOf({ container: { mounts } }: TaskSpec): readonly string[] {
  if (mounts === undefined) return NONE;
  return [...new Set(mounts.filter(isLocalVolume).map(({ source }) => source))];
}

/** The names of the spec's volumes that must exist. */
export function externalSourcesOf({ container: { mounts } }: TaskSpec): readonly string[] {
  const isExternal = ({ source, volume }: Mount): boolean =>
    volume?.labels?.[EXTERNAL_VOLUME_LABEL] === "true" && isVolumeName(source);
  return mounts?.filter(isExternal).map(({ source }) => source) ?? NONE;
}

function isLocalVolume(mount: Mount): boolean {
  if (mount.type !== "volume" || mount.source === "") return false;
  return mount.volume?.labels?.[PIN_VOLUMES_LABEL] !== "false" && !isMountedVolume(mount);
}

/**
 * Whether a volume driver provides the volume's data. That includes the `local` driver with the
 * `type` option, as for NFS.
 */
export function isMountedVolume({ volume }: Mount): boolean {
  const { name = "", options = {} } = volume?.driver ?? {};
  return (name !== "" && name !== "local") || options["type"] !== undefined;
}

/** The task fields that {@link localVolumesOf} reads. */
export type VolumeUser = Omit<TemplateTask, "id" | "nodeId"> & Pick<Task, "keptVolumes">;

/**
 * The names of the task's volumes that can be pinned. Global services have none, since each of
 * their nodes has its own data. A name such as `data-{{.Task.Slot}}` is expanded. One that differs
 * for each task or node is left out.
 */
export function localVolumesOf(task: VolumeUser): readonly string[] {
  if (task.slot === 0) return NONE;
  const sources = localSourcesOf(task.spec);
  const { keptVolumes = [] } = task;
  if (sources.length + keptVolumes.length === 0) return NONE;
  const names = sources.map((source) =>
    source.includes("{{") ? stableVolumeName(task, source) : source,
  );
  return [...new Set([...names, ...keptVolumes.map(({ name }) => name)].filter(isVolumeName))];
}

function stableVolumeName(task: VolumeUser, source: string): string {
  const [one, other] = ["0".repeat(25), "1".repeat(25)];
  try {
    const name = createExpander({ ...task, id: one, nodeId: one }, SAMPLE_NODE)(source);
    const again = createExpander({ ...task, id: other, nodeId: other }, OTHER_NODE)(source);
    return name === again ? name : "";
  } catch (error) {
    if (error instanceof TemplateError) return "";
    throw error;
  }
}
