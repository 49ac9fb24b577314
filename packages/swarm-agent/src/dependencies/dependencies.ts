import type { Assignments, Dependency } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { FileContents } from "../executor.ts";
import { AssignmentReader } from "./assignment-reader.ts";
import {
  DependencyStore,
  type DependencyStoreOptions,
  ITEMS_PER_SLICE,
} from "./dependency-store.ts";
import { FileContentStore, isFile } from "./file-contents.ts";
import { HeldDependencies } from "./held-dependencies.ts";
import { createNetworkTracker } from "./network-tracker.ts";
import type { NetworkTracker, NetworkTrackerOptions } from "./network-tracker.ts";

/**
 * How long a restarted agent waits for the managers before it uses the stored networks. The kernel
 * and the relay keep forwarding meanwhile.
 */
const RESTORE_AFTER_MS = 2_000;

/** What the node's tasks need besides their specs. Managers send it together with the tasks. */
export class Dependencies {
  readonly #options: DependencyStoreOptions;
  readonly #files: FileContentStore;
  readonly #networks: NetworkTracker;
  readonly #store: DependencyStore;
  readonly #held = new HeldDependencies();
  /** What the last process left in memory, until `restore` takes it. */
  #inMemory: readonly Dependency[] | undefined;
  /** Aborted when stored items are no longer wanted. */
  readonly #settled = new AbortController();
  #restored: Promise<void> = Promise.resolve();

  constructor(options: NetworkTrackerOptions & DependencyStoreOptions) {
    this.#options = options;
    this.#files = new FileContentStore(options.clock);
    this.#networks = createNetworkTracker(options);
    this.#store = new DependencyStore(options);
  }

  get files(): FileContents {
    return this.#files;
  }

  /**
   * Reads what the last process left in memory, so that the first session needs only what has
   * changed since. Never rejects.
   */
  async open(): Promise<void> {
    this.#inMemory = await this.#store.load("memory");
    for (const [at, item] of (this.#inMemory ?? []).entries()) {
      this.#held.put(item);
      if ((at + 1) % ITEMS_PER_SLICE === 0) await sleep(this.#options.clock, 0);
    }
  }

  /** Returns the reader for a new session. It applies the dependencies in each message. */
  createReader(): AssignmentReader {
    return new AssignmentReader(this.#held, (changes) => this.#apply(changes));
  }

  /**
   * Restores the dependencies that the last process stored, unless a manager sends them first. Call
   * it with `memory` at the start, and with `disk` when the node is isolated: that copy may be old,
   * and lacks secrets. Never rejects.
   */
  restore(place: "memory" | "disk"): Promise<void> {
    this.#restored = this.#restored.then(async () => {
      if (place === "memory") {
        await sleep(this.#options.clock, RESTORE_AFTER_MS, this.#settled.signal);
      }
      const dependencies = await this.#takeStored(place);
      if (dependencies === undefined || this.#isSettled()) return;
      this.#settled.abort();
      const fields = { place, items: dependencies.length };
      this.#options.logger.info("continuing with the stored networks and secrets", fields);
      this.#store.apply({ ...NOTHING, dependencies }, "restored");
      this.#use({ ...NOTHING, dependencies });
    });
    return this.#restored;
  }

  /** Deletes the stored copies. The active dependencies are unaffected. */
  deleteStored(): void {
    this.#settled.abort();
    this.#held.clear();
    this.#store.apply(NOTHING, "managers");
  }

  /** Removes all dependencies from the node. */
  removeAll(): void {
    this.#held.clear();
    this.#apply(NOTHING);
  }

  /** Applies any change of the `secretsOnDisk` policy. Call it periodically. */
  checkSecretsOnDisk(): void {
    this.#store.checkSecretsOnDisk();
  }

  /** Call it after a task has ended or was removed from the node. */
  taskEnded(): void {
    this.#networks.taskEnded();
  }

  close(options: { readonly keepsMemory: boolean }): Promise<void> {
    this.#settled.abort();
    return this.#store.close(options);
  }

  async #takeStored(place: "memory" | "disk"): Promise<readonly Dependency[] | undefined> {
    const inMemory = this.#inMemory;
    this.#inMemory = undefined;
    if (this.#isSettled()) return undefined;
    return place === "memory" ? inMemory : this.#store.load(place);
  }

  #apply(changes: Assignments): void {
    if (changes.mode === "complete") this.#settled.abort();
    this.#store.apply(changes, "managers");
    this.#use(changes);
  }

  #isSettled(): boolean {
    return this.#settled.signal.aborted;
  }

  #use(assignments: Assignments): void {
    const complete = assignments.mode === "complete";
    const removed = complete ? [] : (assignments.removedDependencies ?? []);
    const dependencies = assignments.dependencies ?? [];
    if (complete) this.#files.clear();
    for (const key of removed) {
      const [kind, id = ""] = key.split("/");
      if (kind === "secret" || kind === "config") this.#files.remove(kind, id);
    }
    for (const item of dependencies) if (isFile(item)) this.#files.put(item);
    const sites = dependencies.filter((item) => item.kind === "site");
    this.#networks.apply({
      complete,
      changed: dependencies.filter((item) => !isFile(item) && item.kind !== "site"),
      ...(sites.length > 0 && { sites }),
      removed: removed.filter((key) => !/^(?:secret|config)\//.test(key)),
    });
  }
}

const NOTHING = { type: "assignments", mode: "complete", tasks: [] } as const;
