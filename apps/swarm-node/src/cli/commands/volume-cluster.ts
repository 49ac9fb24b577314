import type { Client, VolumeHistoryEntryJson } from "@waggle/client";
import { ignoreNotFound } from "@waggle/client/internal";
import { findEntry } from "./volume-history.ts";

export const ALONE_OPTION_HELP =
  "replace the data of one cluster member, even though the other members keep theirs";

/** The volumes of the other members, if the volume belongs to a member of a cluster. */
async function listClusterVolumes({ volumes }: Client, name: string): Promise<readonly string[]> {
  const volume = await volumes.inspect(name).catch(ignoreNotFound);
  return volume?.ClusterVolumes ?? [];
}

/**
 * Rejects an archive for the volume of a cluster member. The managers reject it too, but only after
 * the upload.
 */
export async function refuseArchiveOfMember(client: Client, name: string): Promise<void> {
  const others = await listClusterVolumes(client, name);
  if (others.length === 0) return;
  throw new Error(
    `volume ${name} belongs to a member of a cluster, and ${others.join(", ")} would not go back with it. Nothing changed.` +
      " To replace only this data, add --alone. To take all members back, scale them to 0, do that for each, and scale them up again.",
  );
}

/** The recovery point to which a member's volume is restored. */
export interface MemberPoint {
  readonly name: string;
  readonly entry: VolumeHistoryEntryJson;
}

/**
 * Finds the matching recovery point of every other cluster member. `point` is the user's argument,
 * which selected `own`.
 */
export async function findMemberPoints(
  client: Client,
  own: MemberPoint,
  point: string,
): Promise<MemberPoint[]> {
  const { ID, Name, Store, Time = point } = own.entry;
  // A recovery point's id is valid in only one copy store, so find the other members' points by
  // name or time.
  const wanted = Name ?? (Store !== undefined && ID === point ? Time : point);
  const chosen = [own];
  for (const name of await listClusterVolumes(client, own.name)) {
    if (!chosen.some(({ entry }) => entry.Others.includes(name))) {
      chosen.push({ name, entry: findEntry(await client.volumes.history(name), name, wanted) });
    }
  }
  return chosen.slice(1);
}

/**
 * Warns if the members' recovery points differ in time. Only deployments and restores capture all
 * members together.
 */
export function skewWarning(members: readonly MemberPoint[]): string | undefined {
  if (new Set(members.map(({ entry }) => entry.Moment ?? entry.ID)).size <= 1) return undefined;
  return "Warning: these points are not from one instant. If the members disagree afterwards, restore the point of a deployment.";
}
