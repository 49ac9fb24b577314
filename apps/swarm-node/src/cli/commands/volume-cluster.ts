import type { Client, FullClient, VolumeHistoryEntryJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import { findEntry } from "./volume-history.ts";

export const ALONE =
  "replace the data of one cluster member, even though the other members keep theirs";

/** The volumes of the other members, if the volume belongs to a member of a cluster. */
async function clusterVolumesOf({ volumes }: Client, name: string): Promise<readonly string[]> {
  const volume = await volumes.inspect(name).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
  return volume?.ClusterVolumes ?? [];
}

/** The managers refuse this too, but only after the upload. */
export async function refuseArchiveOfMember(client: Client, name: string): Promise<void> {
  const others = await clusterVolumesOf(client, name);
  if (others.length === 0) return;
  throw new Error(
    `volume ${name} belongs to a member of a cluster, and ${others.join(", ")} would not go back with it. Nothing changed.` +
      " To replace only these data, add --alone. To take all members back, scale them to 0, do that for each, and scale them up again.",
  );
}

/** The point that a volume goes back to. */
export interface MemberPoint {
  readonly name: string;
  readonly entry: VolumeHistoryEntryJson;
}

/** What `point`, which has selected `own`, means for each other member of the cluster. */
export async function pointsOfMembers(
  client: FullClient,
  own: MemberPoint,
  point: string,
): Promise<MemberPoint[]> {
  const { ID, Name, Store, Time = point } = own.entry;
  // Only one store has the id of a point.
  const wanted = Name ?? (Store !== undefined && ID === point ? Time : point);
  const chosen = [own];
  for (const name of await clusterVolumesOf(client, own.name))
    if (!chosen.some(({ entry }) => entry.Others.includes(name)))
      chosen.push({ name, entry: findEntry(await client.volumes.history(name), name, wanted) });
  return chosen.slice(1);
}

/** Only a deployment and a restore record all members at once. */
export function skewWarning(members: readonly MemberPoint[]): string | undefined {
  if (new Set(members.map(({ entry }) => entry.Moment ?? entry.ID)).size <= 1) return undefined;
  return "Warning: these points are not from one instant. If the members disagree afterwards, restore the point of a deployment.";
}
