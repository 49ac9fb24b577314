import { identityOf, isSame, type Resource } from "./resource.ts";
import type { Steps } from "./steps.ts";

/** A resource that is added, removed or changed. */
export interface ResourceChange {
  readonly before: Resource | undefined;
  readonly after: Resource | undefined;
}

interface Entry {
  resource: Resource;
  /** Number of owners that need the resource. */
  owners: number;
}

/**
 * The desired resources, and their changes since the last `takeChanges`.
 *
 * A _stored_ resource can have several owners, such as networks or services. A _derived_ one has a
 * single owner, which computes it again when it is needed, and only reports its changes. Most
 * resources are derived, which saves memory.
 */
export class ResourceSet {
  readonly #derived: () => Iterable<Resource>;
  readonly #bySubject = new Map<string, readonly Resource[]>();
  readonly #stored = new Map<string, Entry>();
  #changes = new Map<string, { before: Resource | undefined; after: Resource | undefined }>();

  /** @param derived Lists all derived resources. */
  constructor(derived: () => Iterable<Resource>) {
    this.#derived = derived;
  }

  /** Whether a stored resource has this identity. All devices and their addresses are stored. */
  has(identity: string): boolean {
    return this.#stored.has(identity);
  }

  /** Replaces all stored resources that a subject needs. */
  replace(subject: string, resources: readonly Resource[]): void {
    for (const resource of this.of(subject)) this.release(resource);
    for (const resource of resources) this.retain(resource);
    if (resources.length === 0) this.#bySubject.delete(subject);
    else this.#bySubject.set(subject, resources);
  }

  /** The stored resources that a subject needs. */
  of(subject: string): readonly Resource[] {
    return this.#bySubject.get(subject) ?? [];
  }

  /** Stores a resource for one more owner. The latest version counts. */
  retain(resource: Resource): void {
    const identity = identityOf(resource);
    const entry = this.#stored.get(identity);
    this.#note(identity, entry?.resource, resource);
    if (entry === undefined) this.#stored.set(identity, { resource, owners: 1 });
    else {
      entry.resource = resource;
      entry.owners += 1;
    }
  }

  /** Reverts `retain`. */
  release(resource: Resource): void {
    const identity = identityOf(resource);
    const entry = this.#stored.get(identity);
    if (entry === undefined) return;
    entry.owners -= 1;
    if (entry.owners > 0) return;
    this.#stored.delete(identity);
    this.#note(identity, entry.resource, undefined);
  }

  /** Reports a new derived resource. The removal of its earlier version must be reported first. */
  noteAdded(resource: Resource): void {
    this.#note(identityOf(resource), undefined, resource);
  }

  /** Reports that a derived resource is no longer needed. */
  noteRemoved(resource: Resource): void {
    this.#note(identityOf(resource), resource, undefined);
  }

  /** The changes since the last call. */
  *takeChanges(): Steps<ResourceChange[]> {
    const changes: ResourceChange[] = [];
    const all = this.#changes;
    this.#changes = new Map();
    for (const change of all.values()) {
      if (!isSame(change.before, change.after)) changes.push(change);
      yield;
    }
    return changes;
  }

  /** Paths of the wanted settings, below `/proc/sys`. */
  settings(): string[] {
    const paths: string[] = [];
    for (const { resource } of this.#stored.values()) {
      if (resource.kind === "setting") paths.push(resource.path);
    }
    return paths;
  }

  *[Symbol.iterator](): Generator<[string, Resource]> {
    for (const [identity, { resource }] of this.#stored) yield [identity, resource];
    for (const resource of this.#derived()) {
      const identity = identityOf(resource);
      if (!this.#stored.has(identity)) yield [identity, resource];
    }
  }

  #note(identity: string, before: Resource | undefined, after: Resource | undefined): void {
    this.#changes.getOrInsert(identity, { before, after }).after = after;
  }
}
