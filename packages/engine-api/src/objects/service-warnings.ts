import type { ServiceSpec } from "@waggle/swarm-state";
import {
  localSourcesOf,
  PIN_VOLUMES_LABEL,
  STANDBY_EVERY_LABEL,
} from "@waggle/swarm-state/internal";

/** The pinning defaults for a service without a pin label. */
interface Pins {
  /** The setting of the swarm. */
  readonly byDefault?: boolean | undefined;
  /** The volumes that have a pin already. */
  readonly names?: readonly string[];
}

/** Warnings for a valid service that may not do what the user expects. Null if there are none. */
export function serviceWarnings(
  { name, labels, task }: ServiceSpec,
  { byDefault = false, names = [] }: Pins = {},
): readonly string[] | null {
  const label = labels[PIN_VOLUMES_LABEL];
  const getsPins =
    label === undefined ? byDefault || STANDBY_EVERY_LABEL in labels : label === "true";
  const staysOnNode = task.placement.constraints.some((text) =>
    /^node\.(id|hostname) *==/.test(text),
  );
  const unpinned = localSourcesOf(task).filter(
    (source) => label === "false" || !names.includes(source),
  );
  if (getsPins || staysOnNode || unpinned.length === 0) return null;
  return unpinned.map(
    (source) =>
      `The data of volume ${source} stay on the node that the task runs on: if ${name} moves to another node, it starts there` +
      ` without them. Use the label ${PIN_VOLUMES_LABEL}=true, or a volume on shared storage.`,
  );
}
