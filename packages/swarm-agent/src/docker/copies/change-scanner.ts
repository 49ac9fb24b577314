import { closeSync, constants, copyFileSync, fstatSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "@waggle/swarm-state/internal";
import { pathOfHandle } from "../../system/descriptors.ts";
import { readAttributes } from "./attributes.ts";
import { changedBlocks } from "./blocks.ts";
import { Comparison, type ComparisonSources, pathOnDisk } from "./comparison.ts";
import type { RescanMode, VolumeDiff } from "./comparison.ts";
import { HASH_THREADS, type HashHelpers } from "./hash-helpers.ts";
import { COPY_STEP_BYTES } from "./limits.ts";
import { openEntry } from "./listing.ts";
import { type PauseForecast, ReadMeter, weightOf } from "./pause-forecast.ts";
import type { CopyRecord } from "./records.ts";
import type { SentContent } from "./sent-index.ts";
import { type EntryStat, readStamp } from "./stamps.ts";

/**
 * Timestamp granularity: if a file changed this recently, its timestamps may not reveal the next
 * change.
 */
const COPY_COARSE_TIME_MS = 2_000;
/** A pass empties the queues of events this often, so that they do not overflow. */
const READ_EVENTS_EVERY_MS = 50;

/** Options of one pass over the changed entries. */
export interface PassOptions {
  /**
   * Whether a write through `mmap` now changes the times of its file. It does not if the page is
   * dirty already.
   */
  readonly isSynced: boolean;
  /** Clones large files where the file system can do that. `sendClones` reads them later. */
  readonly isPaused?: boolean;
  /** Only for files that do not change meanwhile. */
  readonly helpers?: HashHelpers | undefined;
}

/** A changed entry that still exists. */
interface OpenEntry extends EntryStat {
  readonly path: string;
  readonly fd: number;
}

/** Compares volumes with the stored copy, and produces the records that update the copy store. */
export class ChangeScanner {
  /** Entries that had vanished when the last pass wanted to read them. */
  missed = 0;
  readonly #sources: ComparisonSources;
  readonly #scratch: string;
  readonly #meter = new ReadMeter();
  readonly #clones = new Map<string, SentContent>();
  /** What the last comparison has found, and no pass has sent. */
  #unsent = new Set<string>();
  #changed: VolumeDiff["changed"] = new Map();
  #comparisonMs = 0;
  #eventsReadAtMs = 0;
  #canClone: boolean | undefined;

  constructor(sources: ComparisonSources, scratch: string) {
    this.#sources = sources;
    this.#scratch = scratch;
  }

  get unsent(): ReadonlySet<string> {
    return this.#unsent;
  }

  compare(mode: RescanMode, progress: Progress): VolumeDiff {
    const startMs = performance.now();
    const difference = new Comparison(this.#sources, mode, this.#unsent, () => {
      progress();
      this.#keepUpWithEvents();
    });
    this.#unsent = new Set([...difference.changed.keys(), ...difference.removed]);
    this.#changed = difference.changed;
    this.#comparisonMs = performance.now() - startMs;
    return difference;
  }

  /** How long a pause would take that finds the same as the last comparison. */
  forecast(): PauseForecast {
    const sizes = sizesOf(this.#changed).map((size) => (this.#wouldClone(size) ? 0 : size));
    const listingMs = this.#sources.watch.isActive ? 0 : this.#comparisonMs;
    return this.#meter.forecast(weightOf(sizes), listingMs, HASH_THREADS);
  }

  /**
   * Reads the changed entries, and yields their records. It updates the index, as if the store had
   * got them.
   */
  send(difference: VolumeDiff, options: PassOptions): Generator<CopyRecord> {
    const weight = weightOf(sizesOf(difference.changed));
    return this.#meter.measure(this.#send(difference, options), weight);
  }

  *sendClones(): Generator<CopyRecord> {
    for (const [clone, content] of this.#clones) yield* this.#read(clone, content);
  }

  *#send(difference: VolumeDiff, options: PassOptions): Generator<CopyRecord> {
    const { changed, removed, inodes, atMs } = difference;
    const { volumes, index, watch } = this.#sources;
    /** The data files of inodes with several names, which are read only once. */
    const linked = new Map<string, number>();
    this.missed = 0;
    for (const [path, stamp] of changed) {
      const facts = readStamp(stamp);
      const fd = openEntry(pathOnDisk(volumes, path) ?? "", facts);
      if (fd === undefined) {
        this.missed++;
        continue;
      }
      try {
        const { entry, inode } = facts;
        const attributes = entry.kind === "l" ? undefined : readAttributes(pathOfHandle({ fd }));
        const device = "bc".includes(entry.kind) ? fstatSync(fd).rdev : undefined;
        let file = linked.get(inode);
        if (entry.kind === "f" && file === undefined) {
          file = yield* this.#readOrClone({ ...facts, path, fd }, inodes, options);
          if (facts.links > 1) linked.set(inode, file);
          watch.addFile(inode);
        }
        yield { type: "entry", path, entry: { ...entry, device, attributes, file } };
      } finally {
        closeSync(fd);
      }
      index.set(path, {
        stamp,
        isSure: options.isSynced && facts.changedAtMs < atMs - COPY_COARSE_TIME_MS,
      });
      this.#unsent.delete(path);
      this.#keepUpWithEvents();
    }
    for (const path of removed) {
      index.set(path);
      this.#unsent.delete(path);
      yield { type: "entry", path };
    }
  }

  /** Returns the number of the data file. */
  *#readOrClone(
    file: OpenEntry,
    changed: ReadonlySet<string>,
    { isPaused = false, helpers }: PassOptions,
  ): Generator<CopyRecord, number> {
    const { index } = this.#sources;
    const content = index.contentOf(file.path, file, changed);
    const clone = join(this.#scratch, String(content.file));
    if (isPaused && this.#wouldClone(file.size) && tryClone(pathOfHandle(file), clone)) {
      index.setContent(content);
      this.#clones.set(clone, content);
    } else yield* this.#read(pathOfHandle(file), content, helpers);
    return content.file;
  }

  *#read(path: string, content: SentContent, helpers?: HashHelpers): Generator<CopyRecord> {
    for (const record of changedBlocks(path, content, helpers?.share.bind(helpers))) {
      this.#keepUpWithEvents();
      yield record;
    }
    this.#sources.index.setContent(content);
  }

  #wouldClone(size: number): boolean {
    if (size <= COPY_STEP_BYTES) return false;
    if (this.#canClone === undefined) {
      mkdirSync(this.#scratch, { recursive: true });
      const trial = join(this.#scratch, "trial");
      writeFileSync(trial, "x");
      this.#canClone = tryClone(trial, `${trial}-clone`);
    }
    return this.#canClone;
  }

  #keepUpWithEvents(): void {
    if (performance.now() - this.#eventsReadAtMs < READ_EVENTS_EVERY_MS) return;
    this.#sources.watch.readEvents();
    this.#eventsReadAtMs = performance.now();
  }
}

function sizesOf(changed: VolumeDiff["changed"]): IteratorObject<number> {
  return changed.values().map((stamp) => readStamp(stamp).size);
}

function tryClone(from: string, to: string): boolean {
  try {
    copyFileSync(from, to, constants.COPYFILE_FICLONE_FORCE);
    return true;
    // eslint-disable-next-line waggle/catches -- File systems refuse with many codes. The caller then reads the file, and gets any error of the disk.
  } catch {
    return false;
  }
}
