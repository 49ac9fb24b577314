import type { Client, PinnedVolumeJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import { messageOf, NodeError } from "../base/errors.ts";
import type { BackupHeader } from "../membership/backup/backup-file.ts";
import { pollVolumeCopies } from "./poll-volumes.ts";
import {
  choicesOf,
  copyText,
  nodeReportProblem,
  foundStandbyOf,
  newerThanBackup,
} from "./restore-choices.ts";
import { RESTORE_TIMEOUT_MS, type RestoreSwarmOptions } from "./options.ts";
import {
  lacksData,
  type Outcome,
  outcomesOfOthers,
  outcomeWithoutBackup,
  type VolumeOutcome,
} from "./outcomes.ts";
import { withBorrowedParts, type BackupParts, readVolumeArchives } from "./parts.ts";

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
  parts: BackupParts,
): Promise<VolumeOutcome[]> {
  const outcomes: VolumeOutcome[] = [];
  const unsaved = new Map<string, PinnedVolumeJson>();
  try {
    const polled = restore.isInSwarm ? await pollVolumeCopies(restore.client, restore) : [];
    for (const volume of polled) unsaved.set(volume.Name, volume);
    for await (const saved of readVolumeArchives(parts)) {
      const { name } = saved;
      outcomes.push({ Name: name, ...(await restoreVolume(restore, unsaved.get(name), saved)) });
      unsaved.delete(name);
    }
  } catch (cause) {
    if (restore.dryRun === true) throw cause;
    const reason = messageOf(cause).replace(/\.?( Nothing changed\..*)?$/, "");
    const message = `${reason}. The swarm runs, and tasks wait for the volumes that are not restored yet. Run the command again to continue.`;
    throw new NodeError("unavailable", message, { cause });
  }
  return [...outcomes, ...outcomesOfOthers([...unsaved.values()])];
}

async function restoreVolume(
  restore: VolumeRestore,
  polled: PinnedVolumeJson | undefined,
  { name, archive }: { readonly name: string; readonly archive: BackupParts },
): Promise<Outcome> {
  const { header, isInSwarm, dryRun = false, force = false } = restore;
  if (!isInSwarm) return { State: "intact", Detail: "in the backup" };
  // Inspect the volume again, because the preceding imports may have taken hours.
  const current = await inspectAfterImport(restore, name);
  if (current?.Node === undefined) return { State: "kept", Detail: "removed or released since" };
  const isUnchanged =
    polled?.Node?.ID === current.Node.ID &&
    polled.Blocked === current.Blocked &&
    polled.Move === undefined;
  const volume = isUnchanged ? polled : current;
  if (!lacksData(volume)) {
    const outcome = outcomeWithoutBackup(volume);
    return dryRun && outcome.State === "kept" ? { ...outcome, State: "intact" } : outcome;
  }
  const staleReason = force ? undefined : whyBackupMayBeStale(volume, header);
  if (staleReason !== undefined) {
    return {
      State: "waiting",
      Detail: staleReason,
      Choices: choicesOf(volume, header.createdAtMs),
    };
  }
  if (dryRun) return { State: "intact", Detail: "would be restored" };
  return importVolume(restore, volume, archive);
}

/**
 * Inspects a volume once any running import has finished. The managers continue the import of an
 * interrupted command, and only its result shows whether the volume has data.
 */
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
  volume: PinnedVolumeJson,
  archive: BackupParts,
): Promise<Outcome> {
  const { client, header, force = false, signal, timeoutMs = RESTORE_TIMEOUT_MS, say } = restore;
  const { Name: name } = volume;
  const { volumes } = client;
  say(`${name}: restoring`);
  const node = restore.node ?? (await client.info()).Swarm.NodeID;
  /** An upload can take hours, so complete it only if the volume still lacks its data. */
  async function* upload(): BackupParts {
    yield* archive;
    if (!lacksData(await volumes.inspect(name))) throw new Error("it has got other data meanwhile");
  }
  try {
    const options = { node, replace: force, alone: force, signal, timeoutMs };
    const begun = await withBorrowedParts(upload(), (source) =>
      volumes.import(name, source, options),
    );
    for (const warning of begun.Warnings ?? []) say(`Warning: ${warning}`);
    const { Node: target } = await volumes.waitForMove(begun, { signal });
    const discarded = newerThanBackup(volume, header.createdAtMs).map(
      (copy) =>
        `. ${copy.Node.ID === target?.ID ? "Replaced" : "Not used"}, although it may be newer: ${copyText(copy)}`,
    );
    return { State: "restored", Detail: `on node ${target?.Hostname}${discarded.join("")}` };
  } catch (error) {
    if (error instanceof NodeError || signal?.aborted === true) throw error;
    return { State: "waiting", Detail: messageOf(error).replace(/--replace|--alone/, "--force") };
  }
}

/** Why the backup may not be the right source for a volume that lacks its data. */
function whyBackupMayBeStale(
  volume: PinnedVolumeJson,
  { createdAtMs }: BackupHeader,
): string | undefined {
  const { Name: name, AwaitsBackup: awaited, Blocked: isBlocked, Standby: standby } = volume;
  const ofNodes = nodeReportProblem(newerThanBackup(volume, createdAtMs), volume.SilentNodes);
  if (ofNodes !== undefined) return ofNodes;
  const found = standby?.Copy ?? foundStandbyOf(volume);
  if (found !== undefined) {
    return `the standby copy on node ${found.Node.Hostname} may be newer: \`swarm-node volume failover ${name}\``;
  }
  if (awaited === undefined) {
    return isBlocked === true ? "another node may have newer data" : undefined;
  }
  // Accept only the awaited backup, because the other volumes of the same services may have been
  // restored from it.
  const isAwaitedBackup = Date.parse(awaited) === Math.floor(createdAtMs);
  return isAwaitedBackup ? undefined : `it waits for the backup of ${awaited}`;
}
