import { join } from "node:path";
import type { Dependency } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { textOf } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import type { RecordFiles } from "../system/record-files.ts";
import { Journal, type JournalEntry } from "./journal.ts";

/**
 * Pause after networks and secrets could not be stored. Each attempt may fill a nearly full disk
 * for a moment.
 */
export const STORE_RETRY_MS = 30_000;

/**
 * The journals. Secrets and sites (virtual hosts) have their own, so that a removed one can be
 * erased without rewriting all network members.
 */
export const GROUPS = ["networks", "secrets"] as const;
export type Group = (typeof GROUPS)[number];

export interface DependencyCacheOptions {
  /** For the log. */
  readonly place: "memory" | "disk";
  readonly files: RecordFiles;
  readonly folder: string;
  /** Changes during this time are written together. */
  readonly delayMs: number;
  /** The current items, by `dependencyKey`. */
  readonly items: Readonly<Record<Group, ReadonlyMap<string, Dependency>>>;
  /** What may be stored of an item. */
  readonly storable: (item: Dependency) => Dependency | undefined;
  /** Whether the items may differ from those that the last process stored. */
  readonly hasChanged: () => boolean;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
}

/**
 * Keeps a copy of the dependencies in a folder. It writes in the background, one file at a time. No
 * method rejects.
 */
export class DependencyCache {
  readonly #options: DependencyCacheOptions;
  readonly #journals: Readonly<Record<Group, Journal>>;
  readonly #unwritten = new Map<Group, Set<string> | "all">();
  readonly #closed = new AbortController();
  #writing: Promise<void> | undefined;
  #hasFailed = false;

  constructor(options: DependencyCacheOptions) {
    const journal = (group: Group): Journal =>
      new Journal(options.files, join(options.folder, group));
    this.#options = options;
    this.#journals = { networks: journal("networks"), secrets: journal("secrets") };
  }

  /** `undefined` if nothing is stored, or if it is damaged. */
  async load(group: Group): Promise<readonly Dependency[] | undefined> {
    const { place, logger } = this.#options;
    return this.#journals[group].load().catch((error: unknown) => {
      logger.warn(`ignored the stored ${group}`, { place, error: textOf(error) });
      return undefined;
    });
  }

  /** Marks an item as changed. Without a key, the whole group is rewritten. */
  markDirty(group: Group, key?: string): void {
    if (this.#closed.signal.aborted) return;
    const keys = this.#unwritten.get(group) ?? new Set();
    // Falling back to a full rewrite also bounds the set of pending keys while the disk hangs.
    const isAll =
      key === undefined || keys === "all" || keys.size > this.#options.items[group].size;
    this.#unwritten.set(group, isAll ? "all" : keys.add(key));
    this.#writing ??= this.#keepWriting();
  }

  /** Resolves when all changes so far were written, or have failed. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#writing;
  }

  async remove(): Promise<void> {
    await this.#options.files.removeFolder(this.#options.folder).catch(() => undefined);
  }

  async #keepWriting(): Promise<void> {
    const { clock, delayMs } = this.#options;
    while (this.#unwritten.size > 0) {
      await sleep(clock, this.#hasFailed ? STORE_RETRY_MS : delayMs, this.#closed.signal);
      try {
        await this.#write();
        this.#hasFailed = false;
      } catch (error) {
        await this.#handleWriteFailure(error);
      }
    }
    this.#writing = undefined;
  }

  async #write(): Promise<void> {
    const { files, folder, items } = this.#options;
    if (GROUPS.every((group) => items[group].size === 0)) {
      this.#unwritten.clear();
      for (const group of GROUPS) this.#journals[group].forget();
      return files.removeFolder(folder);
    }
    for (const group of GROUPS) {
      const journal = this.#journals[group];
      const keys = this.#unwritten.get(group);
      this.#unwritten.delete(group);
      if (keys === "all" || !journal.canAppend) {
        await journal.replace(this.#storable([...items[group].values()]));
      } else if (keys !== undefined) await journal.append(this.#entries(group, keys));
    }
  }

  *#storable(items: readonly Dependency[]): Generator<Dependency> {
    for (const item of items) {
      const stored = this.#options.storable(item);
      if (stored !== undefined) yield stored;
    }
  }

  #entries(group: Group, keys: ReadonlySet<string>): JournalEntry[] {
    return Array.from(keys, (key) => {
      const item = this.#options.items[group].get(key);
      return (item && this.#options.storable(item)) ?? key;
    });
  }

  /**
   * Handles a failed write by deleting the stale copy. The next process would otherwise apply it
   * over the kernel's newer state.
   */
  async #handleWriteFailure(error: unknown): Promise<void> {
    const { place, logger, hasChanged } = this.#options;
    const message = "could not store the node's networks and secrets; it is retried";
    if (!this.#hasFailed) logger.warn(message, { place, error: textOf(error) });
    this.#hasFailed = true;
    if (hasChanged()) await this.remove();
    this.#unwritten.clear();
    for (const group of GROUPS) this.markDirty(group);
  }
}
