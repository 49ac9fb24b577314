import { join } from "node:path";
import type { Assignments, Dependency } from "@waggle/swarm-state";
import { dependencyKey, orTimeout, sleep } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import { STORE_CLOSE_MS_MAX } from "../limits.ts";
import { nodeRecordFiles, type RecordFiles } from "../system/record-files.ts";
import { memoryFilesOf } from "./memory-files.ts";
import { forDisk, type SecretsOnDisk } from "./secrets-on-disk.ts";
import { type Group, GROUPS, DependencyCache } from "./dependency-cache.ts";

/** Networks and secrets of a complete set that are indexed in one event-loop iteration. */
export const ITEMS_PER_SLICE = 5_000;

/**
 * Changes of networks and secrets during this time are written to memory together. `kill -9` loses
 * them.
 */
const STORE_IN_MEMORY_DELAY_MS = 20;
/**
 * Changes of networks and secrets during this time are written to disk together. A power loss loses
 * them.
 */
export const STORE_ON_DISK_DELAY_MS = 1_000;

/** `AgentOptions` describes the members, and their defaults. */
export interface DependencyStoreOptions {
  readonly nodeId: string;
  readonly directory: string;
  readonly recordFiles?: RecordFiles;
  readonly memoryFiles?: RecordFiles;
  readonly secretsOnDisk?: () => SecretsOnDisk;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
}

/**
 * Persists the latest dependencies for the next agent process. The copy in tmpfs is complete, and
 * does not depend on the disk. The copy on disk survives a reboot, and contains only the secrets
 * that `secretsOnDisk` allows.
 */
export class DependencyStore {
  readonly #options: DependencyStoreOptions;
  readonly #items = noItems();
  readonly #memory: DependencyCache | undefined;
  readonly #disk: DependencyCache;
  #allowed: SecretsOnDisk = "none";
  #applied: Promise<void> = Promise.resolve();
  #hasItems = false;
  #hasChanged = false;

  constructor(options: DependencyStoreOptions) {
    const { directory, recordFiles, clock, logger } = options;
    const isLinux = recordFiles === undefined && process.platform === "linux";
    const memoryFiles = options.memoryFiles ?? (isLinux ? memoryFilesOf(options) : undefined);
    const common = { items: this.#items, hasChanged: () => this.#hasChanged, clock, logger };
    this.#options = options;
    this.#memory =
      memoryFiles &&
      new DependencyCache({
        ...common,
        place: "memory",
        files: memoryFiles,
        folder: "/",
        delayMs: STORE_IN_MEMORY_DELAY_MS,
        storable: (item) => item,
      });
    this.#disk = new DependencyCache({
      ...common,
      place: "disk",
      files: recordFiles ?? nodeRecordFiles,
      folder: join(directory, "dependencies"),
      delayMs: STORE_ON_DISK_DELAY_MS,
      storable: (item) => forDisk(item, this.#allowed),
    });
  }

  /** `undefined` if that copy does not exist or is damaged. Never rejects. */
  async load(place: "memory" | "disk"): Promise<readonly Dependency[] | undefined> {
    const copy = place === "memory" ? this.#memory : this.#disk;
    const networks = await copy?.load("networks");
    const secrets = networks && (await copy?.load("secrets"));
    // Reject a memory copy that lacks the secrets and sites, so that the disk copy, which may still
    // have them, is tried later.
    if (secrets === undefined && place === "memory") return undefined;
    return networks?.concat(secrets ?? []);
  }

  /**
   * Stores the dependencies of an assignment message. Pass `restored` for items that came from
   * `load`.
   */
  apply(assignments: Assignments, source: "managers" | "restored"): void {
    const { dependencies = [] } = assignments;
    this.#applied = this.#applied.then(async () => {
      this.#hasChanged ||= source === "managers";
      if (assignments.mode === "complete") return this.#replace(dependencies);
      for (const key of assignments.removedDependencies ?? []) this.#set(key, undefined);
      for (const item of dependencies) this.#set(dependencyKey(item), item);
    });
  }

  /** Applies any change of the `secretsOnDisk` policy. Call it periodically. */
  checkSecretsOnDisk(): void {
    const allowed = this.#options.secretsOnDisk?.() ?? "issued-keys";
    if (!this.#hasItems || allowed === this.#allowed) return;
    this.#allowed = allowed;
    this.#disk.markDirty("secrets");
  }

  /** Flushes pending writes, with a short timeout. */
  async close({ keepsMemory }: { readonly keepsMemory: boolean }): Promise<void> {
    await this.#applied;
    const disk = orTimeout(this.#options.clock, STORE_CLOSE_MS_MAX, this.#disk.close());
    await this.#memory?.close();
    if (!keepsMemory) await this.#memory?.remove();
    await disk;
  }

  async #replace(dependencies: readonly Dependency[]): Promise<void> {
    const items = noItems();
    let count = 0;
    for (const item of dependencies) {
      items[groupOf(item.kind)].set(dependencyKey(item), item);
      if (++count % ITEMS_PER_SLICE === 0) await sleep(this.#options.clock, 0);
    }
    Object.assign(this.#items, items);
    this.#hasItems = true;
    this.checkSecretsOnDisk();
    for (const group of GROUPS) this.#markDirty(group);
  }

  #set(key: string, item: Dependency | undefined): void {
    const group = groupOf(key.slice(0, key.indexOf("/")));
    if (item === undefined) this.#items[group].delete(key);
    else this.#items[group].set(key, item);
    // A removed secret must not stay in an earlier file of the journal.
    this.#markDirty(group, item === undefined && group === "secrets" ? undefined : key);
  }

  #markDirty(group: Group, key?: string): void {
    this.#memory?.markDirty(group, key);
    this.#disk.markDirty(group, key);
  }
}

function noItems(): Record<Group, Map<string, Dependency>> {
  return { networks: new Map(), secrets: new Map() };
}

function groupOf(kind: string): Group {
  return kind === "secret" || kind === "site" ? "secrets" : "networks";
}
