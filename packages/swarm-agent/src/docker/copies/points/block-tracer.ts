import { blocksIn, runsOf } from "../blocks.ts";
import type { FileRecord } from "../manifest.ts";
import type { BlocksRecord } from "../records.ts";
import type { EarlierFile } from "./delta.ts";

/** Tracks the blocks of one data file of a recovery point. */
interface BlockTrace {
  readonly content: FileRecord;
  /**
   * Only this many of its first blocks can still come from a later copy. The others are found
   * already, or are zeros.
   */
  sharedBlocks: number;
  /** One byte for each block, which is 1 once that is found. */
  found?: Uint8Array;
}

/**
 * Locates the blocks of a recovery point by walking the deltas from older to newer. Each block
 * comes from the first delta that contains it, or else from the final copy. Used both to read a
 * point and to merge deltas.
 */
export class BlockTracer {
  /** Keyed by data file number in the copy reached so far. */
  readonly #traces = new Map<number, BlockTrace[]>();
  /** The data files that a delta has named, with the number that they have now. */
  readonly #changed = new Map<BlockTrace, number | undefined>();

  constructor(contents: Iterable<FileRecord>) {
    for (const content of contents) {
      this.#traces.set(content.file, [{ content, sharedBlocks: blocksIn(content.size) }]);
    }
  }

  /** The data files of the copy reached so far that still contain needed blocks. */
  openContents(): number[] {
    return [...this.#traces.keys()];
  }

  /** Yields the blocks that the recovery point needs, mapped to its own data files. */
  *take({ file, at, data }: BlocksRecord): Generator<BlocksRecord> {
    for (const trace of this.#traces.get(file) ?? []) {
      const found = (trace.found ??= new Uint8Array(trace.sharedBlocks));
      const isNew = (block: number): boolean => {
        const isNeeded = block < trace.sharedBlocks && found[block] === 0;
        if (isNeeded) found[block] = 1;
        return isNeeded;
      };
      yield* runsOf({ type: "blocks", file: trace.content.file, at, data }, isNew);
    }
  }

  /** Advances to the next newer copy. Call it after the blocks of the delta were taken. */
  advance(files: readonly EarlierFile[]): void {
    // Data files may swap numbers, so delete all old keys before adding any new one.
    const leaving = files.map((file) => ({ ...file, traces: this.#traces.get(file.file) ?? [] }));
    for (const { file } of files) this.#traces.delete(file);
    for (const { from, sharedBlocks, traces } of leaving) {
      for (const trace of traces) {
        trace.sharedBlocks = Math.min(trace.sharedBlocks, sharedBlocks);
        this.#changed.set(trace, from);
        if (from !== undefined) this.#traces.set(from, [...(this.#traces.get(from) ?? []), trace]);
      }
    }
  }

  /** How the recovery point's data files differ from those of the copy reached so far. */
  differences(): EarlierFile[] {
    return Array.from(this.#changed, ([{ content, sharedBlocks }, from]) => ({
      ...content,
      from,
      sharedBlocks,
    }));
  }
}
