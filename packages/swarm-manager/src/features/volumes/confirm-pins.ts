import {
  type Change,
  type CopyInventory,
  type Node,
  type Transaction,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { blockOf, withBlock } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { isPinUnconfirmed } from "../../rules/newer-copies.ts";
import { mayHaveNewerCopy } from "../../rules/volume-advice.ts";
import { hasPendingWork } from "./leftovers.ts";
import { COPY_SCAN_NODES_MAX, CONCURRENT_COPY_SCANS_MAX } from "./limits.ts";
import { measureData } from "./measure.ts";
import { nodesThatKeepVolumes, summarizeCopyScan } from "./copy-scan.ts";

/** Delay before the scan is retried, if a node that is not down has not responded. */
const COPY_SCAN_RETRY_MS = 3_000;
/**
 * Delay between scans for a volume that awaits a user's choice. Each scan makes a node visit all
 * files.
 */
const COPY_SCAN_INTERVAL_MS = 60_000;

/**
 * After a recovery, queries all nodes for their copies of each volume whose pin is unconfirmed.
 * Tasks may start once every node has responded, and none has newer data. Otherwise the responses
 * are stored for a user to choose from. A key is the name of a volume.
 */
export function createVolumeLocationVerifier(context: LeaderContext): LeaderReconciler {
  const { store, clock } = context;
  /**
   * Nodes change often, and volumes are rarely in doubt. So a change of a node does not search all
   * volumes.
   */
  const unconfirmedNames = new Set<string>();

  async function reconcile(name: string): Promise<number | undefined> {
    const scanned = volumeNamed(store.view(), name);
    if (scanned === undefined || !isPinUnconfirmed(scanned)) {
      unconfirmedNames.delete(name);
      return undefined;
    }
    unconfirmedNames.add(name);
    const queries = nodesThatKeepVolumes(store.view()).map((node) => ({ node, place: name }));
    const answers = await measureData(context, queries);
    await store.update((tx) => {
      const volume = volumeNamed(tx, name);
      const isUnchanged = volume !== undefined && deepEqual(blockOf(volume), blockOf(scanned));
      if (isUnchanged && volume.move === undefined) {
        record(tx, volume, summarizeCopyScan(tx, volume, answers));
      }
    });
    const mayAnswerSoon = answers.some(
      ({ node, answer }) => answer === "unknown" && node.status.state !== "down",
    );
    return clock.now() + (mayAnswerSoon ? COPY_SCAN_RETRY_MS : COPY_SCAN_INTERVAL_MS);
  }

  return {
    name: "volume-surveys",
    parallelMax: CONCURRENT_COPY_SCANS_MAX,
    describe: (name) => `ask the nodes for their copies of volume ${name}`,
    allKeys: (view) => [...view.list("volume")].filter(isPinUnconfirmed).map(({ name }) => name),
    keysOf: (change) => (affectsCopyScan(change) ? [...unconfirmedNames] : []),
    reconcile,
  };
}

/** Whether a node has come, has gone, or reports other volumes. */
function affectsCopyScan(change: Change): boolean {
  const { object } = change;
  if (object.kind !== "node") return false;
  const before = change.type === "update" ? (change.previous as Node | undefined) : undefined;
  return (
    before?.status.state !== object.status.state ||
    !deepEqual(before.description?.engine.volumes, object.description?.engine.volumes)
  );
}

function record(tx: Transaction, volume: Volume, survey: CopyInventory): void {
  if (blockOf(volume)?.type === "awaits-survey" && !mayHaveNewerCopy({ ...volume, survey })) {
    if (isRecoveryPlaceholder(volume)) tx.delete("volume", volume.id);
    else tx.update(withBlock(volume, undefined));
    return;
  }
  const stored = {
    copies: survey.copies.slice(0, COPY_SCAN_NODES_MAX),
    silentNodeIds: survey.silentNodeIds.slice(0, COPY_SCAN_NODES_MAX),
  };
  if (!deepEqual(stored, volume.survey)) {
    tx.update({ ...volume, survey: stored });
  }
}

/** Whether the recovery has created the object, for a volume that had no pin yet. */
function isRecoveryPlaceholder(volume: Volume): boolean {
  return volume.nodeId === "" && volume.sinceMs === 0 && !hasPendingWork(volume);
}
