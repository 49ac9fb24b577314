import type { Assignments, Dependency, NetworkMember } from "@waggle/swarm-state";
import {
  dependencyKey,
  hashItem,
  type ItemHash,
  NetworkDigest,
} from "@waggle/swarm-state/internal";
import { isFile } from "./file-contents.ts";

/** More changes than this are passed on as a complete set, which the node applies in slices. */
const CHANGES_AT_ONCE_MAX = 1_000;

/**
 * All dependencies that the agent has received, in any session, with their digest. It turns
 * complete sets into changes, so that a new session costs the node only what has changed.
 */
export class HeldDependencies {
  /** By kind and id. That saves a key string for each item. */
  readonly #items = new Map<string, Map<string, Dependency>>();
  readonly #digest = new NetworkDigest();
  /** Changes since `takeChanges`, by `dependencyKey`. `undefined`: everything counts as changed. */
  #changes: Map<string, Dependency | undefined> | undefined;
  #revision = 0;

  /** Changes whenever the digest does. */
  get revision(): number {
    return this.#revision;
  }

  /** See `SessionHello.networkDigest`. */
  digest(): string | undefined {
    return this.#digest.encode();
  }

  member(id: string): NetworkMember | undefined {
    const item = this.#items.get("member")?.get(id);
    return item?.kind === "member" ? item : undefined;
  }

  /** Returns the object that is held afterwards: the earlier one, if it is equal. */
  put(item: Dependency): Dependency {
    const ofKind = this.#items.get(item.kind) ?? new Map<string, Dependency>();
    const before = ofKind.get(item.id);
    if (!isFile(item)) {
      const hash = hashItem(item);
      const hashBefore = hashOf(before);
      if (before !== undefined && hashBefore?.every((part, at) => part === hash[at]) === true) {
        return before;
      }
      this.#updateDigest(hashBefore, hash);
    }
    this.#items.set(item.kind, ofKind.set(item.id, item));
    this.#changes?.set(dependencyKey(item), item);
    return item;
  }

  /** Removes the item with this `dependencyKey`, if it is held. */
  remove(key: string): void {
    const slash = key.indexOf("/");
    const item = this.#items.get(key.slice(0, slash))?.get(key.slice(slash + 1));
    if (item !== undefined) this.#delete(item);
  }

  removeIf(isOutdated: (item: Dependency) => boolean): void {
    for (const ofKind of this.#items.values()) {
      for (const item of ofKind.values()) if (isOutdated(item)) this.#delete(item);
    }
  }

  /** Forgets everything. The next changes are a complete set. */
  clear(): void {
    this.#changes = undefined;
    this.removeIf(() => true);
  }

  /** Returns what has changed since the last call, as assignments without tasks. */
  takeChanges(): Assignments {
    const changes = this.#changes;
    this.#changes = new Map();
    if (changes === undefined || changes.size > CHANGES_AT_ONCE_MAX) {
      const dependencies = [...this.#items.values()].flatMap((ofKind) => [...ofKind.values()]);
      return { type: "assignments", mode: "complete", tasks: [], dependencies };
    }
    return {
      type: "assignments",
      mode: "incremental",
      tasks: [],
      removedTaskIds: [],
      dependencies: [...changes.values()].filter((item) => item !== undefined),
      removedDependencies: [...changes.keys()].filter((key) => changes.get(key) === undefined),
    };
  }

  #delete(item: Dependency): void {
    this.#items.get(item.kind)?.delete(item.id);
    if (!isFile(item)) this.#updateDigest(hashItem(item), undefined);
    this.#changes?.set(dependencyKey(item), undefined);
  }

  #updateDigest(before: ItemHash | undefined, after: ItemHash | undefined): void {
    if (before !== undefined) this.#digest.remove(before);
    if (after !== undefined) this.#digest.add(after);
    this.#revision += 1;
  }
}

function hashOf(item: Dependency | undefined): ItemHash | undefined {
  return item === undefined || isFile(item) ? undefined : hashItem(item);
}
