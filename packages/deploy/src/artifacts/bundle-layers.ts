// Divides a bundle into layers. Nodes fetch and unpack only the layers that they lack, so a change
// should leave most layers as they are.
import { crc32 } from "node:zlib";
import type { ArchiveEntry } from "./archive.ts";

const DEPENDENCY = /(?:^|\/)node_modules(?:\/|$)/;

/** Creating a file costs a node about as much as receiving this many bytes. */
const ENTRY_WEIGHT = 16 * 1024;

/** The least average weight of a layer. Files with less than twice this weight stay together. */
const LAYER_WEIGHT_MIN = 16 * 1024 ** 2;

/** The most layers besides that of the dependencies. Nodes accept a manifest with about 100. */
const LAYERS_MAX = 32;

/**
 * Returns the dependencies, which rarely change, and then the parts of the rest. The result depends
 * only on names and sizes, so two copies of a folder give the same archives.
 */
export function divideIntoLayers<T extends ArchiveEntry>(entries: readonly T[]): T[][] {
  const dependencies = entries.filter(({ header }) => DEPENDENCY.test(header.name));
  const rest = entries.filter(({ header }) => !DEPENDENCY.test(header.name));
  const starts = startsOf(rest);
  const parts = starts.map((start, at) => rest.slice(start, starts[at + 1]));
  return dependencies.length === 0 ? parts : [dependencies, ...parts];
}

/** The index of the first entry of each layer. */
function startsOf(entries: readonly ArchiveEntry[]): number[] {
  if (entries.reduce((sum, entry) => sum + weightOf(entry), 0) < 2 * LAYER_WEIGHT_MIN) return [0];
  for (let layerWeight = LAYER_WEIGHT_MIN; ; layerWeight *= 2) {
    const starts = new Set([0]);
    for (const [at, entry] of entries.entries()) {
      // An entry begins a layer with a chance that follows its weight, and its name draws the lot.
      // So no entry moves the boundaries elsewhere. A heavy one has its layer to itself.
      const share = weightOf(entry) / layerWeight;
      if (share * 2 ** 32 > crc32(entry.header.name) + 1) starts.add(at);
      if (share >= 1 && at + 1 < entries.length) starts.add(at + 1);
    }
    if (starts.size <= LAYERS_MAX) return [...starts];
  }
}

function weightOf({ header }: ArchiveEntry): number {
  return ENTRY_WEIGHT + (header.size ?? 0);
}
