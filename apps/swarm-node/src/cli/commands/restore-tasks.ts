import type { Client, PinnedVolumeJson } from "@waggle/client";
import type { SwarmRestoreResult } from "@waggle/node/internal/backups";
import type { RestoreOptions } from "../../backup.ts";
import { unavailable } from "../../errors.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { waitForVolumeTasks } from "./volume-tasks.ts";

/**
 * Waits after a restore until the tasks that mount pinned volumes run. Skips services scaled to 0,
 * and paused or drained nodes. Rejects if a task cannot run.
 */
export async function untilRestoredServicesRun(
  client: {
    readonly volumes: Pick<Client["volumes"], "list">;
    readonly services: Pick<Client["services"], "list">;
  },
  { Volumes: outcomes = [] }: SwarmRestoreResult,
  { availability = "active" }: Pick<RestoreOptions, "availability">,
  io: Pick<CliIo, "err" | "signal">,
): Promise<void> {
  const volumes = await client.volumes.list({ signal: io.signal });
  const services = volumes.length === 0 ? [] : await client.services.list({ signal: io.signal });
  const scaledToZero = services
    .filter(({ Spec }) => Spec.Mode.Replicated?.Replicas === 0)
    .map(({ Spec }) => Spec.Name);
  const used = volumes.filter(({ Services }) =>
    Services.some((name) => !scaledToZero.includes(name)),
  );
  const missing = used.filter(({ Name }) =>
    outcomes.some((outcome) => outcome.Name === Name && outcome.State === "missing"),
  );
  if (missing.length > 0 && availability === "active") {
    throw unavailable(
      `the swarm is restored, but the data of ${namesOf(missing).join(", ")} are missing, so their tasks do not run. \`swarm-node explain service NAME\` names the ways out.`,
    );
  }
  const wanted = used.filter((volume) => !missing.includes(volume) && takesTasks(volume));
  if (wanted.length > 0) await waitForVolumeTasks(client, namesOf(wanted), io);
}

function takesTasks({ Node: node }: PinnedVolumeJson): boolean {
  return node !== undefined && node.State !== "pause" && node.State !== "drain";
}

function namesOf(volumes: readonly PinnedVolumeJson[]): string[] {
  return volumes.map(({ Name }) => Name);
}
