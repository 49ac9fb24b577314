import { hasEnded } from "@waggle/swarm-state";
import type { Availability, SwarmStore, Task, Transaction } from "@waggle/swarm-state";
import { deleteNode } from "../authority/node-key.ts";
import { writeHalved } from "../internal/write-halved.ts";
import type { KnownManager } from "../membership/peer-directory.ts";
import { ifStorable } from "../planner/causes.ts";
import { isLive, wasAssigned } from "../planner/task-facts.ts";
import { requireObject } from "../require.ts";
import { recoverCluster } from "./recover-cluster.ts";

/** Options of {@link restoreCluster}. */
export interface RestoreClusterOptions {
  /** Whether to remove the workers too, and the URLs of alerts. Default: they stay, and can connect again. */
  readonly withoutNodes?: boolean | undefined;
  /** Of this node. Default: as in the backup. */
  readonly availability?: Availability | undefined;
}

/**
 * Prepares the state of a backup for a new machine, which takes the place of the manager that made the backup. Does what
 * {@link recoverCluster} does. It also ends the tasks of that manager, so that the planners replace them at once.
 * @throws the errors of `recoverCluster`.
 */
export async function restoreCluster(
  store: SwarmStore,
  self: KnownManager,
  { withoutNodes = false, availability }: RestoreClusterOptions = {},
): Promise<void> {
  await recoverCluster(store, self);
  const view = store.view();
  const writeEach = <T>(items: readonly T[], write: (tx: Transaction, item: T) => void) =>
    writeHalved(items, (part) => store.update((tx) => part.forEach((item) => write(tx, item))));
  const tasks = [...view.tasksOfNode(self.nodeId)];
  await writeEach(
    tasks.filter((task) => wasAssigned(task) && !hasEnded(task)),
    endTask,
  );
  const others = [...view.list("node")].filter(({ id }) => id !== self.nodeId);
  if (withoutNodes) {
    await writeEach(others, deleteNode);
    // The original swarm may still run. The signs of life of a copy would hide its failure.
    await writeEach([...store.view().list("alerts")], (tx, { id }) => tx.delete("alerts", id));
  }
  if (availability === undefined) return;
  await store.update((tx) => {
    const node = requireObject(tx, "node", self.nodeId);
    tx.update({ ...node, spec: { ...node.spec, availability } });
  });
}

function endTask(tx: Transaction, task: Task): void {
  const times = { timestampMs: tx.nowMs, appliedAtMs: tx.nowMs };
  const message = "Task ran on a machine whose backup was restored";
  const stopped = {
    desiredState: "shutdown",
    startAfterMs: undefined,
    stopCause: ifStorable(tx, "restore"),
  } as const;
  tx.update({
    ...task,
    ...(isLive(task) && stopped),
    status: { ...task.status, ...times, state: "orphaned", message },
  });
}
