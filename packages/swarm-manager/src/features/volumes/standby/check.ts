import type { Node } from "@waggle/swarm-state";
import { chooseCopyMethod } from "@waggle/swarm-state/internal";
import { offersVolumes } from "../../../rules/offers-volumes.ts";
import { namedNode } from "../../../rules/format.ts";
import { STANDBY_QUERY_TIMEOUT_MS } from "../limits.ts";
import { recordStoreCheck } from "./record.ts";
import {
  callNode,
  CopyBlockedError,
  type NodeRun,
  type StandbyRun,
  withStallTimeout,
} from "./run.ts";

/**
 * Checks that the node can send and receive changes, which a standby needs.
 * @throws CopyBlockedError, TaskAccessError
 */
export async function checkNode(run: NodeRun, node: Node): Promise<void> {
  const subject = `Node ${namedNode(run.store.view(), node.id).name}`;
  const cannotCopy = (reason: string): Error =>
    new CopyBlockedError(`${subject} cannot copy volumes: ${reason}.`);
  if (node.status.state === "down") {
    throw new CopyBlockedError(`${subject} is down. Start it, or remove it.`);
  }
  if (!offersVolumes(node)) {
    throw cannotCopy("it needs a running Docker Engine");
  }
  const method = await callNode(run, node, chooseCopyMethod);
  if (method.name !== "changes") throw cannotCopy(method.reason);
}

/** Whether the node responds, and passes {@link checkNode}. */
export async function canKeepCopies(run: StandbyRun, node: Node): Promise<boolean> {
  try {
    await checkNode(run, node);
    return true;
  } catch {
    return false;
  }
}

/**
 * Verifies a part of each of the group's copy stores, and records which are damaged or missing.
 * Returns false if the current store is damaged or missing.
 */
export async function checkStores(run: StandbyRun): Promise<boolean> {
  const standbys = run.group.volumes.flatMap(({ standby }) => standby ?? []);
  const copies = standbys.flatMap(({ copy }) => copy ?? []);
  const stores = [...copies, ...standbys.flatMap(({ earlier = [] }) => earlier)];
  const nodeIdsByStore = new Map(stores.map(({ storeId, nodeId }) => [storeId, nodeId]));
  let areWhole = true;
  for (const [storeId, nodeId] of nodeIdsByStore) {
    const state = await verifyStore(run, nodeId, storeId);
    if (state === "unknown") continue;
    if (state !== "whole" && copies.some((copy) => copy.storeId === storeId)) areWhole = false;
    await recordStoreCheck(run, storeId, state);
  }
  return areWhole;
}

type StoreState = "whole" | "damaged" | "lost" | "unknown";

async function verifyStore(run: StandbyRun, nodeId: string, storeId: string): Promise<StoreState> {
  const node = run.store.view().get("node", nodeId);
  if (node?.status.state !== "ready" || !offersVolumes(node)) return "unknown";
  // The copy store records the result, which is read below.
  await withStallTimeout(run, STANDBY_QUERY_TIMEOUT_MS, async (signal, progress) =>
    run.open(node, signal).points.check(storeId, progress),
  ).catch(() => undefined);
  try {
    return await callNode<StoreState>(run, node, async ({ copies }) => {
      const copy = await copies.inspect(storeId);
      if (copy === undefined) return "lost";
      return copy.damage === undefined ? "whole" : "damaged";
    });
  } catch {
    return "unknown";
  }
}
