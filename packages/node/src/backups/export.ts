import type { Client, VolumeSnapshotOptions } from "@waggle/client";
import { hasReason } from "@waggle/client/internal";

const INCONSISTENT_EXPORT_WARNING =
  "Warning: tasks may write during this export. A copy of a running database is no backup: stop it, or use its dump command.";

/** Whether the error means that a manager of an earlier release does not know the endpoint. */
export function isUnknownRoute(error: unknown): boolean {
  return hasReason(error, "unknown-route");
}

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
  try {
    for await (const part of volumes.exportTogether([name], { ...options, orStandby: true })) {
      hasBegun ||= part instanceof Uint8Array;
      if (part instanceof Uint8Array) yield part;
      else if (part.Progress !== undefined) say(`${name}: ${part.Progress}`);
      else {
        if (part.Warning !== undefined) onWarning(part.Warning);
        if (part.Consistent !== true) say(INCONSISTENT_EXPORT_WARNING);
      }
    }
  } catch (error) {
    const wantsOtherCopy = (options.point ?? options.node) !== undefined;
    if (!isUnknownRoute(error) || wantsOtherCopy) throw error;
    say(INCONSISTENT_EXPORT_WARNING);
  }
  // Fall back to the plain export: either the manager runs an earlier release, or no data arrived
  // and this request reports why.
  if (!hasBegun) yield* volumes.export(name, { onWarning, signal: options.signal });
}
