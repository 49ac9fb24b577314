import { setTimeout as delay } from "node:timers/promises";
import type { Client, PinnedVolumeJson } from "@waggle/client";
import { nameOf } from "./restore-choices.ts";
import type { RestoreSwarmOptions } from "./options.ts";

const POLL_MS = 500;
/**
 * How long to wait for the nodes' reports. The managers mark a worker as down if it has not
 * connected after 30 seconds.
 */
const NODE_REPORTS_TIMEOUT_MS = 35_000;

/**
 * Lists the volumes with the copies that the nodes have now. After a restore, workers need some
 * seconds to connect. So this waits until all nodes have responded, or until the time is over.
 */
export async function pollVolumeCopies(
  client: Client,
  options: RestoreSwarmOptions,
): Promise<PinnedVolumeJson[]> {
  const { dryRun = false, signal, say } = options;
  const { pause = (ms: number) => delay(ms, undefined, { signal }) } = options;
  const { NodeID: selfId } = (await client.info()).Swarm;
  const isUnsettled = (volume: PinnedVolumeJson): boolean =>
    awaitsNodeReports(volume, selfId, options);
  const startMs = performance.now();
  let hasNotified = false;
  for (let pausedMs = 0; ; pausedMs += POLL_MS) {
    const volumes = await client.volumes.list({ all: true, size: true, signal });
    // Listing takes seconds while a node is unresponsive, so the sum of the pauses alone is not a
    // reliable deadline.
    const isLate = Math.max(pausedMs, performance.now() - startMs) >= NODE_REPORTS_TIMEOUT_MS;
    if (dryRun || isLate || !volumes.some(isUnsettled)) return volumes;
    const workers = volumes
      .flatMap(({ SilentNodes = [] }) => SilentNodes)
      .filter(({ ID }) => ID !== selfId);
    if (!hasNotified && workers.length > 0) {
      say(
        `Waiting for ${[...new Set(workers.map(nameOf))].join(", ")}, which may have newer data.`,
      );
      hasNotified = true;
    }
    await pause(POLL_MS);
  }
}

function awaitsNodeReports(
  volume: PinnedVolumeJson,
  selfId: string,
  { force }: RestoreSwarmOptions,
): boolean {
  const { Node: node, SilentNodes: silent, Copies: copies } = volume;
  // Until this node's agent has connected, the managers only have the report of the lost machine
  // that it replaces.
  if (node?.ID === selfId && node.State === "unknown") return true;
  if (silent === undefined || (force === true && volume.AwaitsBackup !== undefined)) return false;
  if (silent.length > 0) return true;
  const newer = copies.filter(({ MayBeNewer }) => MayBeNewer === true);
  // Keep polling until each copy has been measured, which takes longer for a large volume.
  if (newer.length > 0) {
    return newer.some(({ ChangedAt, Empty, Bytes }) => (ChangedAt ?? Empty ?? Bytes) === undefined);
  }
  // No node has newer data, so the leader is about to unblock the volume, unless it awaits a
  // backup.
  return volume.AwaitsBackup === undefined;
}
