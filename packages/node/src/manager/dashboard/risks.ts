// The released endpoint `GET /risks`. It lists facts. The page shows `GET /swarm/status` instead.
import { setImmediate as nextTurn } from "node:timers/promises";
import {
  awaitingConfirmation,
  createStandbyReader,
  offsiteOf,
  offsiteProblem,
} from "@waggle/swarm-manager/internal";
import {
  type Caller,
  type Node,
  type SwarmStore,
  type View,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { ALERTS_ID, clusterOf, pathOfPin } from "@waggle/swarm-state/internal";
import { inBatches } from "./in-batches.ts";
import { RISK_ROWS_MAX } from "./limits.ts";
import type { DataRow, Risks } from "./protocol.ts";

/** Returns the data of all nodes with their copies, the last backup, and the open alerts. */
export async function readRisks(
  store: Pick<SwarmStore, "view">,
  caller: Caller | undefined,
): Promise<Risks> {
  const data: DataRow[] = [];
  for await (const rows of dataRows(store)) {
    if (data.push(...rows) > RISK_ROWS_MAX) break;
  }
  const view = store.view();
  const offsite = offsiteOf(view);
  return {
    data: data.slice(0, RISK_ROWS_MAX),
    isPartial: data.length > RISK_ROWS_MAX,
    lastBackup: clusterOf(view)?.lastBackup,
    offsite: offsite && {
      checkedAtMs: offsite.backups.findLast(({ isPartial }) => !isPartial)?.atMs,
      problem: offsiteProblem(offsite, Date.now()),
      hasShrunk: awaitingConfirmation(offsite).length > 0,
    },
    // As in the Engine API, only administrators see alerts.
    alerts: (caller?.role ?? "admin") === "admin" ? alertsOf(view) : undefined,
  };
}

async function* dataRows(store: Pick<SwarmStore, "view">): AsyncGenerator<DataRow[]> {
  for await (const volumes of inBatches((after) => store.view().list("volume", after))) {
    const view = store.view();
    const standbyOf = createStandbyReader(view, Date.now());
    yield volumes
      .filter(({ nodeId }) => nodeId !== "")
      .map((each) => ({ ...pinnedRow(view, each), standby: standbyOf(each) }));
  }
  for await (const nodes of inBatches((after) => store.view().list("node", after))) {
    for (const node of nodes) {
      yield unpinnedRows(store.view(), node);
      if (node.description?.engine.volumes?.items.length) await nextTurn();
    }
  }
}

function pinnedRow(view: View, volume: Volume): DataRow {
  const { name, nodeId, createdAtMs } = volume;
  const volumeKind = offsiteOf(view)?.settings.exclude.includes(name) ? "excluded" : "volume";
  const kind = pathOfPin(name) === undefined ? volumeKind : "path";
  return { name, nodeId, kind, createdAtMs };
}

/** The local volumes that services use without a pin, such as those of global services. */
function unpinnedRows(view: View, { id: nodeId, description }: Node): DataRow[] {
  return (description?.engine.volumes?.items ?? [])
    .filter(({ name, isMounted }) => isMounted !== true && !volumeNamed(view, name)?.nodeId)
    .filter(
      ({ name }) =>
        view.countBy("service", "volume", name) + view.countBy("task", "volume", name) > 0,
    )
    .map(({ name }) => ({ name, nodeId, kind: "unpinned" }));
}

function alertsOf(view: View): Risks["alerts"] {
  const { webhookUrl, open = [], waiting = [] } = view.get("alerts", ALERTS_ID) ?? {};
  return { isOn: webhookUrl !== undefined, open, undelivered: waiting.length };
}
