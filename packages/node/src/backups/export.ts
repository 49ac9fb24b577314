import type { Client, VolumeSnapshotOptions } from "@waggle/client";

const INCONSISTENT_EXPORT_WARNING =
  "Warning: tasks may write during this export. A copy of a running database is no backup: stop it, or use its dump command.";

/**
 * The archive of `swarm-node volume export`. `say` gets lines with the progress and the warnings.
 */
export async function* exportVolume(
  { volumes }: { readonly volumes: Pick<Client["volumes"], "export" | "exportTogether"> },
  name: string,
  options: VolumeSnapshotOptions,
  say: (line: string) => void,
): AsyncGenerator<Uint8Array> {
  const onWarning = (warning: string): void => say(`Warning: ${warning}`);
  let hasBegun = false;
  for await (const part of volumes.exportTogether([name], { ...options, orStandby: true })) {
    hasBegun ||= part instanceof Uint8Array;
    if (part instanceof Uint8Array) yield part;
    else if (part.Progress !== undefined) say(`${name}: ${part.Progress}`);
    else {
      if (part.Warning !== undefined) onWarning(part.Warning);
      if (part.Consistent !== true) say(INCONSISTENT_EXPORT_WARNING);
    }
  }
  // If no data arrived, the plain export reports why.
  if (!hasBegun) yield* volumes.export(name, { onWarning, signal: options.signal });
}
