import { blocksIn, runsOf } from "../blocks.ts";
import type { FileRecord } from "../manifest.ts";
import type { Blocks } from "../records.ts";
import type { EarlierFile } from "./delta.ts";

/** Where the blocks of one content of an earlier point are. */
interface Trace {
  readonly content: FileRecord;
  /** Only this many of its first blocks can still come from a later copy. The others are found already, or are zeros. */
  sharedBlocks: number;
  /** One byte for each block, which is 1 once that is found. */
  found?: Uint8Array;
}

/**
 * Follows the contents of one point through the later ones, one delta after the other. Each block is taken from the first
 * delta that has it, or else from the copy at the end. Reading a point and merging deltas both work in this way.
 */
export class Traces {
  /** By the number that their content has in the copy that they have reached. */
  readonly #traces = new Map<number, Trace[]>();
  /** The contents that a delta has named, with the number that they have now. */
  readonly #changed = new Map<Trace, number | undefined>();

  constructor(contents: Iterable<FileRecord>) {
    for (const content of contents)
      this.#traces.set(content.file, [{ content, sharedBlocks: blocksIn(content.size) }]);
  }

  /** The contents of the copy that they have reached in which blocks are still to find. */
  openContents(): number[] {
    return [...this.#traces.keys()];
  }

  /** Those of the blocks that the point needs, for its own contents. */
  *take({ file, at, data }: Blocks): Generator<Blocks> {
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

  /** Goes on to the next later copy. Call it after the blocks of the delta were taken. */
  advance(files: readonly EarlierFile[]): void {
    // Contents may exchange their numbers, so all leave before any arrives.
    const leaving = files.map((file) => ({ ...file, traces: this.#traces.get(file.file) ?? [] }));
    for (const { file } of files) this.#traces.delete(file);
    for (const { from, sharedBlocks, traces } of leaving)
      for (const trace of traces) {
        trace.sharedBlocks = Math.min(trace.sharedBlocks, sharedBlocks);
        this.#changed.set(trace, from);
        if (from !== undefined) this.#traces.set(from, [...(this.#traces.get(from) ?? []), trace]);
      }
  }

  /** How the contents of the point differ from those of the copy that they have reached. */
  differences(): EarlierFile[] {
    return Array.from(this.#changed, ([{ content, sharedBlocks }, from]) => ({
      ...content,
      from,
      sharedBlocks,
    }));
  }
}
