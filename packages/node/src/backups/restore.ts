import type { Client, RestoreJson } from "@waggle/client";
import { parseUnlockKey } from "../base/identity/autolock.ts";
import { openBackup } from "../membership/backup/backup-file.ts";
import { damaged } from "../membership/backup/frames.ts";
import { pollVolumeCopies } from "./poll-volumes.ts";
import type { RestoreSwarmOptions } from "./options.ts";
import { outcomesOfOthers, type VolumeOutcome } from "./outcomes.ts";
import { drainParts } from "./parts.ts";
import { restoreState, stateParts } from "./restore-state.ts";
import { restoreVolumes } from "./restore-volumes.ts";

/**
 * The result of a restore. The fields of the state are absent if the swarm ran already. `Volumes`
 * is absent if neither the backup nor the swarm has volumes.
 */
export type SwarmRestoreResult = (RestoreJson | { readonly NodeID?: undefined }) & {
  readonly Volumes?: readonly VolumeOutcome[];
};

/**
 * Restores the state, and then imports the volumes whose machines are lost. If the backup's swarm
 * runs already, it only imports those volumes. So the same call continues an interrupted restore.
 */
export async function restoreSwarm(
  client: Client,
  file: AsyncIterable<Uint8Array>,
  options: RestoreSwarmOptions,
): Promise<SwarmRestoreResult> {
  const { dryRun = false } = options;
  const { header, parts } = await openBackup(file, parseUnlockKey(options.key));
  try {
    // Reading the first part verifies the key, before anything is changed.
    const { value: firstPart } = await parts.next();
    if (firstPart === undefined) throw damaged("it is empty");
    const state = stateParts(firstPart, parts);

    const { Cluster: cluster } = (await client.info()).Swarm;
    const swarmRunsAlready = cluster !== undefined && cluster.ID === header.swarmId;
    let restored: SwarmRestoreResult = {};
    if (swarmRunsAlready && !dryRun) await drainParts(state);
    else restored = await restoreState(client, header, state, options);

    // Only a backup with volumes names its swarm.
    if (header.swarmId === undefined) {
      const outcomes = dryRun ? [] : outcomesOfOthers(await pollVolumeCopies(client, options));
      return outcomes.length === 0 ? restored : { ...restored, Volumes: outcomes };
    }
    const isInSwarm = swarmRunsAlready || !dryRun;
    const volumes = await restoreVolumes({ ...options, client, header, isInSwarm }, parts);
    return { ...restored, Volumes: volumes };
  } finally {
    await parts.return();
  }
}
