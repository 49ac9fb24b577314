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
  const groups = new Map<string, string[]>();
  for (const volume of together) {
    const key = `${volume.Node?.ID} ${volume.Group ?? inferLegacyGroup(volume, together)}`;
    groups.set(key, [...(groups.get(key) ?? []), volume.Name]);
  }
  const singles = volumes.filter(({ Name }) => alone.includes(Name)).map(({ Name }) => [Name]);
  return [...groups.values(), ...singles];
}

/**
 * Computes a group for managers of earlier releases, which report none: all volumes of a node that
 * are connected by shared services.
 */
function inferLegacyGroup(volume: PinnedVolumeJson, volumes: readonly PinnedVolumeJson[]): string {
  const onSameNode = volumes.filter(({ Node }) => Node?.ID === volume.Node?.ID);
  const members = new Set([volume]);
  // Iterating a set also visits the elements added meanwhile, so this computes the transitive
  // closure.
  for (const { Services } of members) {
    for (const other of onSameNode) {
      if (other.Services.some((service) => Services.includes(service))) members.add(other);
    }
  }
  const [first = volume.Name] = Array.from(members, ({ Name }) => Name).sort();
  return first;
}
