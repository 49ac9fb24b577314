// One attempt to move a copy store to another node, and its writes to the state.
import type { Node, StoreTransfer, Transaction, View, VolumeStore } from "@waggle/swarm-state";
import { operationOf } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import {
  isMisplaced,
  type RecoveryPointStore,
  pointStoreOf,
} from "../../../planner/volumes/copy-store-placement.ts";
import { MOVE_STALL_TIMEOUT_MS } from "../limits.ts";
import { checkNode } from "./check.ts";
import { withStandby } from "./fields.ts";
import { type NodeRun, withStallTimeout } from "./run.ts";

/** How often the progress of a copy store's transfer is stored. */
const TRANSFER_PROGRESS_MS = 5_000;

type Attempt = StoreTransfer & { readonly to: VolumeStore };

/**
 * Copies the store, and lets the copy take its place in the state. Each attempt fills a store with
 * a new id, so a late call of a former leader can neither change nor delete it. Aborts the run if
 * the transfer becomes pointless.
 * @throws CopyBlockedError, TaskAccessError
 */
export async function transferStore(
  run: NodeRun,
  { storeId, node, volumes, transfer }: RecoveryPointStore,
  destination: Node,
): Promise<void> {
  const { store, clock, open, ended } = run;
  await checkNode(run, destination);
  const attempt: Attempt = {
    from: { nodeId: node.id, storeId },
    to: { nodeId: destination.id, storeId: run.newId() },
    sentBytes: 0,
    problem: transfer?.problem,
  };
  // The new store is recorded before it exists, so that it is deleted after a crash.
  await store.update((tx) => writeTransfer(tx, storeId, attempt));

  let [sentBytes, recordedAtMs] = [0, clock.now()];
  async function* counted(parts: AsyncIterable<Uint8Array>, progress: () => void) {
    for await (const data of parts) {
      sentBytes += data.length;
      progress();
      yield data;
      if (clock.now() - recordedAtMs < TRANSFER_PROGRESS_MS) continue;
      recordedAtMs = clock.now();
      await store.update((tx) => {
        if (isWanted(tx, attempt)) writeTransfer(tx, storeId, { ...attempt, sentBytes });
        else ended.abort();
      });
    }
  }
  await withStallTimeout(run, MOVE_STALL_TIMEOUT_MS, async (signal, progress) => {
    const [source, target] = [open(node, signal).points, open(destination, signal).points];
    const request = { storeId: attempt.to.storeId, names: volumes.map(({ name }) => name) };
    await target.receiveStore(request, counted(source.sendStore(storeId), progress), progress);
  });
  await store.update((tx) => {
    if (isWanted(tx, attempt)) replaceStore(tx, { ...attempt, sentBytes });
  });
}

/**
 * Sets or ends the transfer of a store, in all its volumes. The cleaner deletes each store that
 * this leaves unrecorded.
 */
export function writeTransfer(
  tx: Transaction,
  storeId: string,
  transfer: StoreTransfer | undefined,
): void {
  for (const volume of [...tx.listBy("volume", "standby", storeId)]) {
    const others = volume.standby?.transfers?.filter(({ from }) => from.storeId !== storeId) ?? [];
    const changed = withStandby(volume, { transfers: others.concat(transfer ?? []) });
    if (!deepEqual(changed, volume)) tx.update(changed);
  }
}

/** Whether the source still has to move, and has had no copy since the attempt began. */
function isWanted(view: View, { from, to }: Attempt): boolean {
  const source = pointStoreOf(view, from.storeId);
  if (source === undefined || source.isCurrent || !isMisplaced(source)) return false;
  if (view.get("node", to.nodeId)?.status.state !== "ready") return false;
  return source.volumes.every((volume) => {
    const operation = operationOf(volume);
    if (operation?.type === "failover" && operation.storeId === from.storeId) return false;
    return volume.standby?.transfers?.some((each) => each.to?.storeId === to.storeId);
  });
}

function replaceStore(tx: Transaction, { from, to, sentBytes }: Attempt): void {
  writeTransfer(tx, from.storeId, { from, to, sentBytes, doneAtMs: tx.nowMs });
  const moved = <T extends VolumeStore>(each: T): T =>
    each.storeId === from.storeId ? { ...each, ...to } : each;
  for (const volume of [...tx.listBy("volume", "standby", from.storeId)]) {
    const { target, copy, earlier } = volume.standby ?? {};
    tx.update(
      withStandby(volume, {
        target: target && moved(target),
        copy: copy && moved(copy),
        earlier: earlier?.map(moved),
      }),
    );
  }
}
