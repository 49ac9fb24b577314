import { TaskAccessError } from "@waggle/swarm-state";
import type { Change, Node, StoreTransfer, View, Volume } from "@waggle/swarm-state";
import { conditionsOf, storeVolumeName, withScope } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import {
  destinationsOf,
  isMisplaced,
  type RecoveryPointStore,
  pointStoreOf,
  transferOf,
  whyNoTransfer,
} from "../../../planner/volumes/copy-store-placement.ts";
import { pointStoresOf } from "../../../rules/copy-stores.ts";
import {
  MOVE_ERROR_CHARS_MAX,
  STANDBY_CANDIDATES_MAX,
  STANDBY_RETRY_MS,
  TRANSFER_BACKOFF_MS_MAX,
} from "../limits.ts";
import { isStoreRestored } from "../moving.ts";
import { noVolumes } from "../nodes.ts";
import { CopyBlockedError, type NodeRun } from "./run.ts";
import { transferStore, writeTransfer } from "./store-transfer.ts";

/**
 * How long a copy store stays after its transfer. A request that was listing its points has begun
 * its restore by then.
 */
const TRANSFER_GRACE_MS = 10_000;

/**
 * Moves recovery points off drained nodes, and off the node of their volumes. A key is the id of a
 * copy store. Only stores that get no copies move, so neither a standby copy nor a deployment waits
 * for this.
 */
export function createCopyStoreMover({
  openVolumes: open = noVolumes,
  ...context
}: LeaderContext): LeaderReconciler {
  const allKeys = (view: View): string[] =>
    [...view.listBy("volume", "state", "standby")].flatMap(storeIdsOf);
  return {
    name: "store-transfers",
    parallelMax: 1,
    placeOf: (storeId, view) => ({ lane: pointStoreOf(view, storeId)?.node.id ?? "", rank: 0 }),
    describe: (storeId) => `move the points in time of ${storeVolumeName(storeId)}`,
    allKeys,
    keysOf: (change, view) => {
      if (change.object.kind === "volume") return storeIdsOf(change.object);
      return affectsPlacement(change) ? allKeys(view) : [];
    },
    reconcile: (storeId, signal) =>
      withScope(signal, (ended) => placeStore({ ...context, open, ended }, storeId)),
  };
}

function storeIdsOf({ standby }: Volume): string[] {
  const sources = standby?.transfers?.map(({ from }) => from) ?? [];
  return [...pointStoresOf(standby), ...sources].map(({ storeId }) => storeId);
}

function affectsPlacement(change: Change): boolean {
  const { object } = change;
  if (object.kind !== "node") return object.kind === "cluster";
  const factsOf = (node: Node): unknown[] => [
    node.spec,
    node.status.state,
    node.description?.engine.features,
    conditionsOf(node),
  ];
  return change.type !== "update" || !deepEqual(factsOf(object), factsOf(change.previous as Node));
}

/** Performs the work that is due for one copy store. Returns the time of the next run. */
async function placeStore(run: NodeRun, storeId: string): Promise<number | undefined> {
  const { store, clock } = run;
  const view = store.view();
  const transfer = transferOf(view, storeId);
  if (transfer?.doneAtMs !== undefined) return releaseSource(run, storeId, transfer.doneAtMs);

  const source = pointStoreOf(view, storeId);
  const mayMove =
    source?.isCurrent === false &&
    isMisplaced(source) &&
    whyNoTransfer(view, source.node) === undefined;
  const destinations = mayMove ? destinationsOf(view, source) : [];
  if (source === undefined || destinations.length === 0) {
    if (transfer !== undefined) await store.update((tx) => writeTransfer(tx, storeId, undefined));
    return undefined;
  }
  if (isStoreRestored(view, storeId)) return clock.now() + STANDBY_RETRY_MS;
  const retryAtMs = retryAtMsOf(transfer?.problem);
  if (retryAtMs > clock.now()) return retryAtMs;
  await tryDestinations(run, source, destinations.slice(0, STANDBY_CANDIDATES_MAX));
  return clock.now() + STANDBY_RETRY_MS;
}

/** Hands the old store to the cleaner, once no request can still have chosen it. */
async function releaseSource(
  { store, clock }: NodeRun,
  storeId: string,
  doneAtMs: number,
): Promise<number> {
  if (doneAtMs + TRANSFER_GRACE_MS > clock.now()) return doneAtMs + TRANSFER_GRACE_MS;
  await store.update((tx) => {
    if (!isStoreRestored(tx, storeId)) writeTransfer(tx, storeId, undefined);
  });
  return clock.now() + STANDBY_RETRY_MS;
}

/**
 * When to retry a transfer. The delay is as long as the failures have lasted, so it doubles, also
 * across leaders.
 */
function retryAtMsOf(problem: StoreTransfer["problem"]): number {
  if (problem === undefined) return 0;
  const { sinceMs, atMs } = problem;
  return atMs + Math.min(Math.max(atMs - sinceMs, STANDBY_RETRY_MS), TRANSFER_BACKOFF_MS_MAX);
}

/** Tries each destination node. Records the first failure if no node takes the store. */
async function tryDestinations(
  run: NodeRun,
  source: RecoveryPointStore,
  destinations: readonly Node[],
): Promise<void> {
  const { storeId, node, transfer } = source;
  let message = "";
  for (const destination of destinations) {
    try {
      await transferStore(run, source, destination);
      return;
    } catch (error) {
      if (run.ended.signal.aborted) return;
      if (!(error instanceof TaskAccessError || error instanceof CopyBlockedError)) throw error;
      message ||= error.message.slice(0, MOVE_ERROR_CHARS_MAX).replace(/\.$/, "");
      if (error instanceof TaskAccessError && error.nodeId === node.id) break;
    }
  }
  const atMs = run.clock.now();
  const problem = { message, sinceMs: transfer?.problem?.sinceMs ?? atMs, atMs };
  const from = { nodeId: node.id, storeId };
  await run.store.update((tx) => writeTransfer(tx, storeId, { from, sentBytes: 0, problem }));
}
