import { hasEnded } from "@waggle/swarm-state";
import type { Availability, SwarmStore, Task, Transaction, Volume } from "@waggle/swarm-state";
import { blockOf, pathOfPin, withBlock } from "@waggle/swarm-state/internal";
import { deleteNode } from "../authority/node-key.ts";
import { requireCluster } from "../control/methods/cluster.ts";
import { writeWithSplitting } from "../internal/write-with-splitting.ts";
import type { KnownManager } from "../membership/peer-directory.ts";
import { isLive, wasAssigned } from "../planner/task-predicates.ts";
import { requireObject } from "../require.ts";
import { withBackup } from "../rules/backups.ts";
import { NO_OFFSITE_RECORDS } from "../rules/offsite.ts";
import { markPinsUnconfirmed, lastWriteOf } from "./unconfirmed-pins.ts";
import { becomeOnlyManager } from "./recover-cluster.ts";

/** Options of {@link restoreCluster}. */
export interface RestoreClusterOptions {
  /**
   * Whether to remove the workers too, and the URLs of alerts. Default: they stay, and can connect
   * again.
   */
  readonly withoutNodes?: boolean | undefined;
  /** The availability of this node. Default: as in the backup. */
  readonly availability?: Availability | undefined;
  /**
   * When the backup was made, if it has volumes. Those of lost machines are blocked until they are
   * imported.
   */
  readonly volumesOfMs?: number | undefined;
  /**
   * When the backup was made. It then counts as the last one of the swarm, because the state inside
   * a backup records only the previous backup.
   */
  readonly backupAtMs?: number | undefined;
}

/**
 * Prepares the state of a backup for a new machine, which takes the place of the manager that made
 * the backup. Does what `recoverCluster` does. It also ends the tasks of that manager, so that the
 * planners replace them immediately.
 * @throws the errors of `recoverCluster`.
 */
export async function restoreCluster(
  store: SwarmStore,
  self: KnownManager,
  { withoutNodes = false, availability, volumesOfMs, backupAtMs }: RestoreClusterOptions = {},
): Promise<void> {
  const stateAtMs = backupAtMs ?? volumesOfMs ?? lastWriteOf(store.view());
  await becomeOnlyManager(store, self);
  const view = store.view();
  const writeEach = <T>(items: readonly T[], write: (tx: Transaction, item: T) => void) =>
    writeWithSplitting(items, (part) =>
      store.update((tx) => part.forEach((item) => write(tx, item))),
    );
  const tasks = [...view.tasksOfNode(self.nodeId)];
  await writeEach(
    tasks.filter((task) => wasAssigned(task) && !hasEnded(task)),
    endTask,
  );
  const others = [...view.list("node")].filter(({ id }) => id !== self.nodeId);
  if (withoutNodes) {
    await writeEach(others, deleteNode);
    // The original swarm may still run. The alert heartbeats of a copy would hide its failure.
    await writeEach([...store.view().list("alerts")], (tx, { id }) => tx.delete("alerts", id));
  }
  // The original swarm may still run, and the objects in the bucket are its own.
  await writeEach([...store.view().list("offsite")], (tx, offsite) =>
    tx.update({ ...offsite, ...NO_OFFSITE_RECORDS, isPaused: true, isRequested: false }),
  );
  await writeEach([...store.view().list("volume")], (tx, volume) => {
    restoreVolume(tx, volume, self.nodeId, volumesOfMs);
  });
  await markPinsUnconfirmed(store, stateAtMs);
  // What the state says about the volumes and tasks of a worker is outdated until that worker has
  // connected.
  const ready = [...store.view().list("node")].filter(({ status }) => status.state === "ready");
  if (store.view().count("volume") > 0) {
    await writeEach(ready, (tx, node) =>
      tx.update({ ...node, status: { ...node.status, state: "unknown" } }),
    );
  }
  await store.update((tx) => {
    if (backupAtMs !== undefined) {
      tx.update(withBackup(requireCluster(tx), backupAtMs, volumesOfMs !== undefined));
    }
    const node = requireObject(tx, "node", self.nodeId);
    tx.update({
      ...node,
      spec: { ...node.spec, availability: availability ?? node.spec.availability },
      // The former machine may still run with this id. No call for a volume may reach it.
      description: node.description && { ...node.description, address: self.address },
      status: { ...node.status, state: "unknown" },
    });
  });
}

/**
 * Adjusts a volume's record after a restore. The new machine has neither the volumes nor the
 * standby copies of the one that it replaces.
 */
function restoreVolume(tx: Transaction, stored: Volume, selfId: string, backupMs?: number): void {
  const isLost = (id: string): boolean => id === selfId || tx.get("node", id) === undefined;
  const { name, nodeId, isCreated, standby } = stored;
  let volume = stored;
  if (standby?.copy?.nodeId === selfId) {
    volume = { ...volume, standby: { ...standby, copy: { ...standby.copy, isLost: true } } };
  }
  const block = blockOf(stored);
  const mayBeOnTarget = block?.type === "interrupted" && !isLost(block.newerNodeId);
  const lacksData = isCreated && isLost(nodeId) && !mayBeOnTarget;
  if (backupMs !== undefined && lacksData && pathOfPin(name) === undefined) {
    volume = withBlock(
      { ...volume, failure: undefined },
      { type: "awaits-backup", atMs: backupMs },
    );
  }
  if (volume !== stored) tx.update(volume);
}

function endTask(tx: Transaction, task: Task): void {
  const times = { timestampMs: tx.nowMs, appliedAtMs: tx.nowMs };
  const message = "Task ran on a machine whose backup was restored";
  const stopped = {
    desiredState: "shutdown",
    startAfterMs: undefined,
    stopCause: "restore",
  } as const;
  tx.update({
    ...task,
    ...(isLive(task) && stopped),
    status: { ...task.status, ...times, state: "orphaned", message },
  });
}
