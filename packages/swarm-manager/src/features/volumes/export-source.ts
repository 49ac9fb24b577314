// Which copy an export of one volume reads, if not the one that its pin names.
import type { HistoryEntry, VolumeView } from "./api.ts";
import { type ExportContext, ExportError } from "./export-context.ts";

/** A volume on a node, or in one of its copy stores. */
export interface OtherCopy {
  readonly nodeId: string;
  readonly name: string;
  readonly store?: {
    readonly storeId: string;
    /**
     * The recovery point to read. Absent if the copy store is unpacked in place, which needs no
     * disk space, but forces the next copy to send everything.
     */
    readonly pointId?: string;
    readonly atMs: number;
    readonly isAskedFor: boolean;
  };
}

interface CopySelection {
  readonly point?: string | undefined;
  readonly nodeId?: string | undefined;
  readonly orStandby: boolean;
}

/**
 * Finds the copy to export. Returns `undefined` for the volume on the node of its pin.
 * @throws ExportError, and the errors of the control API.
 */
export async function findOtherCopy(
  { control }: ExportContext,
  name: string,
  { point, nodeId, orStandby }: CopySelection,
): Promise<OtherCopy | undefined> {
  const loadHistory = async (): Promise<readonly HistoryEntry[]> =>
    (await control.getVolumeHistory(name)).entries;
  if (point !== undefined) {
    const entry = (await loadHistory()).find(({ id }) => id === point);
    if (entry !== undefined) return copyOf(entry, { isAskedFor: true });
    throw new ExportError("not-found", `volume ${name} has no point ${point}`);
  }
  if (nodeId === undefined && !orStandby) return undefined;
  const view = (await control.listVolumes({ all: true, names: [name] })).find(
    ({ volume }) => volume.name === name,
  );
  if (view === undefined || view.volume.nodeId === nodeId) return undefined;
  const { volume, copies = [], standby } = view;
  const isPinned = volume.nodeId !== "";
  if (nodeId === undefined && isPinned && !(await isLost(control, volume.nodeId))) return undefined;

  const isWanted = (copy: { readonly nodeId: string }): boolean =>
    (nodeId ?? copy.nodeId) === copy.nodeId;
  // Without a choice, the old copies of a pinned volume do not count.
  const [first, second] = nodeId !== undefined || !isPinned ? copies.filter(isWanted) : [];
  if (second !== undefined) {
    throw new ExportError(
      "conflict",
      `several nodes have a volume ${name}. Choose one with --node.`,
    );
  }
  if (first !== undefined) return { nodeId: first.nodeId, name };

  const isAskedFor = nodeId !== undefined;
  const recorded = standby?.copy;
  if (
    recorded !== undefined &&
    isWanted(recorded) &&
    (await mustUnpack(view, isAskedFor, loadHistory))
  ) {
    return {
      nodeId: recorded.nodeId,
      name,
      store: { storeId: recorded.storeId, atMs: recorded.atMs, isAskedFor },
    };
  }
  const hasStores = standby !== undefined || view.otherStores !== undefined;
  const latest = hasStores
    ? (await loadHistory()).find((entry) => entry.isWholeCopy === true && isWanted(entry))
    : undefined;
  if (latest !== undefined) return copyOf(latest, { isAskedFor });
  if (!isAskedFor) return undefined;
  throw new ExportError("not-found", `that node has no copy of volume ${name}, or does not answer`);
}

/**
 * Whether the standby's copy store must be unpacked in place. That applies to a store without
 * recovery points, if it is a fallback for a lost node, or if its node does not list it in the
 * history.
 */
async function mustUnpack(
  { standby }: VolumeView,
  isAskedFor: boolean,
  loadHistory: () => Promise<readonly HistoryEntry[]>,
): Promise<boolean> {
  if (standby?.points !== undefined) return false;
  return (
    !isAskedFor || !(await loadHistory()).some(({ storeId }) => storeId === standby?.copy?.storeId)
  );
}

async function isLost(control: ExportContext["control"], nodeId: string): Promise<boolean> {
  const [home] = await control.listNodes({ idPrefixes: [nodeId] });
  return home === undefined || home.node.status.state === "down";
}

function copyOf(
  { id: pointId, nodeId, volume: name, storeId, atMs = 0 }: HistoryEntry,
  { isAskedFor }: { readonly isAskedFor: boolean },
): OtherCopy {
  return storeId === undefined
    ? { nodeId, name }
    : { nodeId, name, store: { storeId, pointId, atMs, isAskedFor } };
}
