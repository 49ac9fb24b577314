import type { PinnedVolumeJson } from "@waggle/client";

/**
 * Groups the volumes that a backup snapshots together: those of one volume group on one node. Each
 * volume in `alone` is read separately.
 */
export function groupsOf(
  volumes: readonly PinnedVolumeJson[],
  alone: readonly string[],
): string[][] {
  const together = volumes.filter(({ Name }) => !alone.includes(Name));
  const groups = Map.groupBy(together, ({ Node, Group }) => `${Node?.ID} ${Group}`);
  const singles = volumes.filter(({ Name }) => alone.includes(Name)).map((volume) => [volume]);
  return [...groups.values(), ...singles].map((group) => group.map(({ Name }) => Name));
}
