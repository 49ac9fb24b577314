// An export of volumes in use reads their standby copy if no node has space for a temporary one.
import type { StoreHistory, Volume } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { type FreshCopy, freshCopyOf } from "../../rules/fresh-copy.ts";
import { canServeCopy } from "../../rules/temporary-copies.ts";
import type { ExportContext, ExportedVolume } from "./export-context.ts";

/**
 * The standby copy of these volumes, if it is fresh and its node can serve it. Its `bytes` count
 * only these volumes, if their size is known.
 */
export async function findReadableStandby(
  context: ExportContext,
  volumes: readonly Volume[],
): Promise<FreshCopy | undefined> {
  const copy = freshCopyOf(volumes, context.now());
  if (copy === undefined) return undefined;
  // The node knows more than the state: of recent damage, and the time by an ordinary clock.
  const { names = [], points = [] } = (await historyOf(context, copy)) ?? {};
  const latest = points.at(-1);
  if (latest === undefined || latest.damage !== undefined) return undefined;
  if (context.now() - latest.atMs > copy.maxAgeMs) return undefined;
  const bytes = names.length > volumes.length ? await measure(context, volumes) : undefined;
  return { ...copy, bytes: bytes ?? latest.bytes };
}

async function historyOf(
  context: ExportContext,
  { nodeId, storeId }: FreshCopy,
): Promise<StoreHistory | undefined> {
  try {
    const { node, access } = await context.open(nodeId);
    return canServeCopy(node) ? await access.points.history(storeId) : undefined;
  } catch {
    // The export may not need this node, so it continues as if there were no standby copy.
    return undefined;
  }
}

async function measure(
  { control }: ExportContext,
  volumes: readonly Volume[],
): Promise<number | undefined> {
  const views = await control.listVolumes({
    withSizes: true,
    names: volumes.map(({ name }) => name),
  });
  const sizes = volumes.map(({ id, nodeId }) => {
    const copies = views.find(({ volume }) => volume.id === id)?.copies;
    return copies?.find((copy) => copy.nodeId === nodeId)?.bytes;
  });
  const isKnown = sizes.every((size) => size !== undefined);
  return isKnown ? sizes.reduce((sum, size) => sum + size, 0) : undefined;
}

/** Yields the volumes from one instant of their standby copy, while further copies arrive. */
export async function* readStandby(
  context: ExportContext,
  copy: FreshCopy,
  names: readonly string[],
): AsyncGenerator<ExportedVolume, void> {
  const { node, access } = await context.open(copy.nodeId);
  const { points } = access;
  const request = { storeId: copy.storeId, holdId: context.newId() };
  const progress = (): void =>
    context.progress(`reading the standby copy on node ${hostnameOf(node)}`);
  progress();
  const hold = await points.holdCopy(request, progress);
  try {
    const { atMs: copiedAtMs = copy.atMs } = hold;
    for (const name of names) {
      const archive = withProgressInGaps(
        (onSign) => points.packHeld({ ...request, name }, onSign),
        progress,
      );
      yield { name, node, isConsistent: true, archive, copiedAtMs };
    }
  } finally {
    await hold.release();
  }
}

/** Passes on a sign of progress only if no data have come since the last one. */
async function* withProgressInGaps(
  read: (onSign: () => void) => AsyncIterable<Uint8Array>,
  progress: () => void,
): AsyncGenerator<Uint8Array> {
  let isSilent = false;
  const onSign = (): void => {
    if (isSilent) progress();
    isSilent = true;
  };
  for await (const data of read(onSign)) {
    isSilent = false;
    yield data;
  }
}
