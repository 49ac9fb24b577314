import { PIN_VOLUMES_LABEL, type ServiceSpec } from "@waggle/swarm-state";
import { localSourcesOf } from "@waggle/swarm-state/internal";

/**
 * Warnings for a valid service that may not do what the user expects. Null if there are none.
 * @param pinsByDefault The setting of the swarm.
 */
export function serviceWarnings(
  { name, labels, task }: ServiceSpec,
  pinsByDefault = false,
): readonly string[] | null {
  const isPinned =
    (labels[PIN_VOLUMES_LABEL] ?? String(pinsByDefault)) === "true" ||
    task.placement.constraints.some((text) => /^node\.(id|hostname) *==/.test(text));
  const local = localSourcesOf(task);
  if (isPinned || local.length === 0) return null;
  return local.map(
    (source) =>
      `The data of volume ${source} stay on the node that the task runs on: if ${name} moves to another node, it starts there` +
      ` without them. Use the label ${PIN_VOLUMES_LABEL}=true, or a volume on shared storage.`,
  );
}
