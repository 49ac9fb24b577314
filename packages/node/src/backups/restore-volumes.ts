import type { Client, PinnedVolumeJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import { messageOf, NodeError } from "../base/errors.ts";
import type { BackupHeader } from "../membership/backup/backup-file.ts";
import type { RestoreSwarmOptions } from "./options.ts";
import { feed, type Parts, volumesIn } from "./parts.ts";

/** What a restore has done with a volume. */
export interface VolumeOutcome {
  readonly Name: string;
  /** `waiting`: it is in the backup, and still lacks its data. `missing`: it lacks them, and is not in the backup. */
  readonly State: "restored" | "intact" | "kept" | "waiting" | "missing";
  readonly Detail: string;
}

type Outcome = Omit<VolumeOutcome, "Name">;

/** What the steps of one restore share. */
export interface VolumeRestore extends RestoreSwarmOptions {
  readonly client: Client;
  readonly header: BackupHeader;
  /** Whether the node is in the backup's swarm. Only in a dry run may it be elsewhere. */
  readonly isInSwarm: boolean;
}

/** Reads the rest of a backup, and imports each volume that lacks its data. */
export async function restoreVolumes(
  restore: VolumeRestore,
  parts: Parts,
): Promise<VolumeOutcome[]> {
  const outcomes: VolumeOutcome[] = [];
  try {
    for await (const { name, archive } of volumesIn(parts))
      outcomes.push({ Name: name, ...(await restoreVolume(restore, name, archive)) });
  } catch (cause) {
    if (restore.dryRun === true) throw cause;
    const reason = messageOf(cause).replace(/\.?( Nothing changed\..*)?$/, "");
    const message = `${reason}. The swarm runs, and tasks wait for the volumes that are not restored yet. Run the command again to continue.`;
    throw new NodeError("unavailable", message, { cause });
  }
  if (!restore.isInSwarm) return outcomes;
  return [...outcomes, ...(await findMissing(restore.client, outcomes))];
}

/** The volumes that lack their data, and that the backup does not have. */
async function findMissing(
  client: Client,
  inBackup: readonly VolumeOutcome[],
): Promise<VolumeOutcome[]> {
  const savedNames = new Set(inBackup.map(({ Name }) => Name));
  const volumes = await client.volumes.list();
  return volumes
    .filter((volume) => lacksData(volume) && !savedNames.has(volume.Name))
    .map(({ Name: name }) => ({
      Name: name,
      State: "missing",
      Detail: `not in the backup. Its tasks start without the data after \`swarm-node volume release ${name}\``,
    }));
}

async function restoreVolume(
  restore: VolumeRestore,
  name: string,
  archive: Parts,
): Promise<Outcome> {
  const { header, isInSwarm, dryRun = false, force = false } = restore;
  if (!isInSwarm) return { State: "intact", Detail: "in the backup" };
  const volume = await inspectAfterImport(restore, name);
  if (volume?.Node === undefined) return { State: "kept", Detail: "removed or released since" };
  if (!lacksData(volume)) {
    const detail = `node ${volume.Node.Hostname} keeps its own data`;
    return { State: dryRun ? "intact" : "kept", Detail: detail };
  }
  const doubt = force ? undefined : doubtOf(volume, header);
  if (doubt !== undefined)
    return { State: "waiting", Detail: `${doubt}. --force uses this backup` };
  if (dryRun) return { State: "intact", Detail: "would be restored" };
  return importVolume(restore, name, archive);
}

/** The managers go on with the import of an interrupted command. Only its end shows whether the volume has data. */
async function inspectAfterImport(
  { client: { volumes }, signal }: VolumeRestore,
  name: string,
): Promise<PinnedVolumeJson | undefined> {
  const volume = await volumes.inspect(name).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
    return undefined;
  });
  const isBeingImported = volume?.Move !== undefined && lacksData(volume);
  if (!isBeingImported) return volume;
  await volumes.waitForMove(volume, { signal }).catch(() => undefined);
  return volumes.inspect(name);
}

async function importVolume(
  restore: VolumeRestore,
  name: string,
  archive: Parts,
): Promise<Outcome> {
  const { client, force = false, signal, say } = restore;
  const { volumes } = client;
  say(`${name}: restoring`);
  const node = restore.node ?? (await client.info()).Swarm.NodeID;
  /** An upload can take hours, so it gets its end only if the volume still lacks its data. */
  async function* upload(): Parts {
    yield* archive;
    if (!lacksData(await volumes.inspect(name))) throw new Error("it has got other data meanwhile");
  }
  try {
    const options = { node, replace: force, signal };
    const begun = await feed(upload(), (source) => volumes.import(name, source, options));
    for (const warning of begun.Warnings ?? []) say(`Warning: ${warning}`);
    const { Node: target } = await volumes.waitForMove(begun, { signal });
    return { State: "restored", Detail: `on node ${target?.Hostname}` };
  } catch (error) {
    if (error instanceof NodeError || signal?.aborted === true) throw error;
    return { State: "waiting", Detail: messageOf(error).replace("--replace", "--force") };
  }
}

function lacksData({ AwaitsBackup, Node }: PinnedVolumeJson): boolean {
  return AwaitsBackup !== undefined || Node?.State === "removed";
}

/** Why the backup may not be the right source for a volume that lacks its data. */
function doubtOf(volume: PinnedVolumeJson, { createdAtMs }: BackupHeader): string | undefined {
  const { Name: name, AwaitsBackup: awaited, Blocked: isBlocked, Standby: standby } = volume;
  if (standby?.Copy !== undefined)
    return `the standby copy on node ${standby.Copy.Node.Hostname} may be newer: \`swarm-node volume failover ${name}\``;
  if (awaited === undefined)
    return isBlocked === true ? "another node may have newer data" : undefined;
  // The other volumes of its services may have come from the awaited backup.
  const isAwaitedBackup = Date.parse(awaited) === Math.floor(createdAtMs);
  return isAwaitedBackup ? undefined : `it waits for the backup of ${awaited}`;
}
