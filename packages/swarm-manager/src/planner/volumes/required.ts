import { understoodVersion, VOLUME_GROUPS_SINCE, volumeNamed } from "@waggle/swarm-state";
import type { Task, View } from "@waggle/swarm-state";

/** The fields with which an agent notices that one of these volumes has vanished, or is an old copy. */
export function requiredFieldsOf(
  view: View,
  requiredVolumes: readonly string[],
): Pick<Task, "requiredVolumes" | "pins"> {
  if (understoodVersion(view) < VOLUME_GROUPS_SINCE) return { requiredVolumes };
  const volumes = requiredVolumes.flatMap((name) => volumeNamed(view, name) ?? []);
  return { requiredVolumes, pins: volumes.map(({ name, sinceMs }) => ({ name, sinceMs })) };
}
