import type { Node } from "@waggle/swarm-state";
import type { LeaderContext } from "../../loop/reconcilers.ts";
import { bytesOf, measureData } from "../volumes/measure.ts";

/** A size is measured again after this time, because other files may have hidden its growth. */
const SIZE_AGE_MS_MAX = 6 * 3_600_000;
/** A node that answers later than this is still counting, and gives an earlier size or none. */
const SLOW_COUNT_MS = 1_900;
/** The time that such a node gets to finish its count. */
const COUNT_WAIT_MS = 300_000;

interface Size {
  readonly bytes: number | undefined;
  /** The used space of the volume's disk at the time. */
  readonly usedBytes: number;
  readonly atMs: number;
  readonly isCounting: boolean;
}

/** Volumes on one node, and the current state of their disk. */
export interface SizeQuery {
  readonly node: Node;
  readonly names: readonly string[];
  readonly usedBytes: number;
  /** The caller needs to know only whether the volumes are larger than this. */
  readonly limitBytes: number;
}

/**
 * Remembers the sizes of volumes. Counting scans all their files, so it happens only if the used
 * space of their disk has changed by enough to take them across the limit.
 */
export class SizeCache {
  readonly #context: Pick<LeaderContext, "clock" | "openData">;
  /** By node and volume names. */
  readonly #sizes = new Map<string, Size>();

  constructor(context: Pick<LeaderContext, "clock" | "openData">) {
    this.#context = context;
  }

  /** The total size of the volumes, if it is known. */
  async bytesOf(query: SizeQuery): Promise<number | undefined> {
    const { node, names, usedBytes } = query;
    const { clock } = this.#context;
    const key = [node.id, ...names].join();
    const known = this.#sizes.get(key);
    const atMs = clock.now();
    if (known !== undefined && isUsable(known, query, atMs)) return known.bytes;

    const answers = await measureData(
      this.#context,
      names.map((place) => ({ node, place })),
    );
    const sizes = answers.map(({ answer }) => (answer === "missing" ? 0 : bytesOf(answer)));
    const isComplete = sizes.every((size) => size !== undefined);
    const bytes = isComplete ? sizes.reduce((sum, size) => sum + size, 0) : undefined;
    if (known?.isCounting === true) this.#sizes.set(key, { ...known, bytes, isCounting: false });
    else if (bytes === undefined || clock.now() - atMs >= SLOW_COUNT_MS) {
      this.#sizes.set(key, { bytes: undefined, usedBytes, atMs, isCounting: true });
    } else this.#sizes.set(key, { bytes, usedBytes, atMs, isCounting: false });
    return this.#sizes.get(key)?.bytes;
  }

  /** Forgets the sizes that are too old to use, also those of volumes that no longer exist. */
  expire(): void {
    const nowMs = this.#context.clock.now();
    for (const [key, { atMs }] of this.#sizes) {
      if (nowMs - atMs > SIZE_AGE_MS_MAX) this.#sizes.delete(key);
    }
  }
}

function isUsable(known: Size, { usedBytes, limitBytes }: SizeQuery, nowMs: number): boolean {
  if (known.isCounting) return nowMs - known.atMs < COUNT_WAIT_MS;
  if (known.bytes === undefined) return true;
  const estimate = known.bytes + usedBytes - known.usedBytes;
  return estimate > limitBytes === known.bytes > limitBytes;
}
