// Chooses the size of an upload's parts in advance, because some services need equal parts.
import type { Client, PinnedVolumeJson } from "@waggle/client";
import type { OffsiteAttempt } from "@waggle/swarm-manager";
import { OFFSITE_VOLUMES_MAX, sleep } from "@waggle/swarm-state/internal";
import { isPinned } from "../save.ts";
import { BUCKET_PART_BYTES, BUCKET_PART_BYTES_MAX, BUCKET_PARTS_MAX } from "./limits.ts";
import type { BucketContext } from "./request.ts";

/** A node goes on counting a large volume after it has answered, so it is asked again. */
const MEASURE_ATTEMPTS = 12;
const MEASURE_AGAIN_MS = 5_000;
/** An archive can be larger than its files on disk, and they may grow meanwhile. */
const HEADROOM = 1.25;
/** The share of the parts that is left for the state and the images. */
const RESERVE = 0.05;
/** The parts for a volume of unknown size, in relation to the smallest ones. */
const UNKNOWN_SIZE_FACTOR = 8;

/** The limits of a multipart upload. */
export interface PartLimits {
  readonly bytesMin: number;
  readonly bytesMax: number;
  readonly countMax: number;
}

export const PART_LIMITS: PartLimits = {
  bytesMin: BUCKET_PART_BYTES,
  bytesMax: BUCKET_PART_BYTES_MAX,
  countMax: BUCKET_PARTS_MAX,
};

export interface UploadPlan {
  readonly partBytes: number;
  /** The volumes that do not fit, with the reason. */
  readonly leftOut: Map<string, string>;
}

/** Returns the expected size of each volume to save, or `undefined` if nothing is known. */
export async function measureVolumes(
  client: Client,
  clock: BucketContext["clock"],
  { settings, earlierVolumes, signal, onProgress }: OffsiteAttempt,
): Promise<Map<string, number | undefined>> {
  const earlier = new Map(earlierVolumes.map(({ name, bytes }) => [name, bytes]));
  const sizes = new Map<string, number | undefined>();
  onProgress("measuring the volumes");
  for (let attempt = 1; ; attempt++) {
    const volumes = (await client.volumes.list({ size: true, signal })).filter(
      (volume) => isPinned(volume) && !settings.exclude.includes(volume.Name),
    );
    for (const volume of volumes) {
      const { Name: name } = volume;
      sizes.set(name, measuredBytes(volume) ?? sizes.get(name) ?? earlier.get(name));
    }
    if (attempt === MEASURE_ATTEMPTS || ![...sizes.values()].includes(undefined)) return sizes;
    await sleep(clock, MEASURE_AGAIN_MS, signal);
    signal.throwIfAborted();
  }
}

function measuredBytes({ Node, New, Copies }: PinnedVolumeJson): number | undefined {
  const hasNothingToSave = New === true || Node?.State === "down" || Node?.State === "removed";
  if (hasNothingToSave) return 0;
  const copy = Copies.find((each) => each.Node.ID === Node?.ID);
  // A node lists no copy that has vanished.
  return copy === undefined ? 0 : copy.Bytes;
}

/** Takes as many volumes as fit, beginning with the smallest. */
export function planUpload(
  sizes: ReadonlyMap<string, number | undefined>,
  limits: PartLimits,
): UploadPlan {
  const usableParts = limits.countMax * (1 - RESERVE);
  const leftOut = new Map<string, string>();
  const ascending = [...sizes].sort(([, a = 0], [, b = 0]) => a - b);
  let total = 0;
  for (const [index, [name, bytes = 0]] of ascending.entries()) {
    if (index >= OFFSITE_VOLUMES_MAX) {
      leftOut.set(name, `a backup has at most ${OFFSITE_VOLUMES_MAX} volumes`);
    } else if (total + bytes > usableParts * limits.bytesMax) {
      leftOut.set(name, tooLarge(limits));
    } else total += bytes;
  }
  const hasUnknown = ascending.some(([, bytes]) => bytes === undefined);
  const steps = Math.ceil((total * HEADROOM) / usableParts / limits.bytesMin);
  const wanted = limits.bytesMin * Math.max(1, steps + (hasUnknown ? UNKNOWN_SIZE_FACTOR : 0));
  return { partBytes: Math.min(wanted, limits.bytesMax), leftOut };
}

export function tooLarge({ bytesMax, countMax }: PartLimits): string {
  const gigabytes = Math.floor((bytesMax * countMax * (1 - RESERVE)) / 1e9);
  return `it does not fit into the ${gigabytes} GB of one backup. Save it in another way, and leave it out with --exclude`;
}
