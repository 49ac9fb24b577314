import { identityOf, isSame, type Resource } from "./resource.ts";
import type { Steps } from "./steps.ts";

/** A resource that is added, removed or changed. */
export interface ResourceChange {
  readonly before: Resource | undefined;
  readonly after: Resource | undefined;
}

interface Entry {
  readonly resource: Resource;
  /** Number of subjects that need the resource. */
  owners: number;
}

/**
 * The desired resources, each needed by one or more subjects (e.g. a network or a service), and
 * their changes since the last `takeChanges`.
 */
export class ResourceSet {
  readonly #bySubject = new Map<string, readonly Resource[]>();
  readonly #entries = new Map<string, Entry>();
  /** The earlier version of each changed resource, by identity. */
  #before = new Map<string, Resource | undefined>();

  get size(): number {
    return this.#entries.size;
  }

  has(identity: string): boolean {
    return this.#entries.has(identity);
  }

  /** Replaces all resources that a subject needs. */
  replace(subject: string, resources: readonly Resource[]): void {
    for (const resource of this.#bySubject.get(subject) ?? []) this.#release(resource);
    for (const resource of resources) this.#want(resource);
    if (resources.length === 0) this.#bySubject.delete(subject);
    else this.#bySubject.set(subject, resources);
  }

  /** The resources that a subject needs. */
  of(subject: string): readonly Resource[] {
    return this.#bySubject.get(subject) ?? [];
  }

  /** The changes since the last call. */
  *takeChanges(): Steps<ResourceChange[]> {
    const changes: ResourceChange[] = [];
    const all = this.#before;
    this.#before = new Map();
    for (const [identity, before] of all) {
      const after = this.#entries.get(identity)?.resource;
      if (!isSame(before, after)) changes.push({ before, after });
      yield;
    }
    return changes;
  }

  /** Paths of the wanted settings, below `/proc/sys`. */
  settings(): string[] {
    const paths: string[] = [];
    for (const { resource } of this.#entries.values()) {
      if (resource.kind === "setting") paths.push(resource.path);
    }
    return paths;
  }

  *[Symbol.iterator](): Generator<[string, Resource]> {
    for (const [identity, { resource }] of this.#entries) yield [identity, resource];
  }

  #release(resource: Resource): void {
    const identity = identityOf(resource);
    const entry = this.#entries.get(identity);
    if (entry === undefined) return;
    this.#remember(identity, entry.resource);
    entry.owners -= 1;
    if (entry.owners === 0) this.#entries.delete(identity);
  }

  #want(resource: Resource): void {
    const identity = identityOf(resource);
    const entry = this.#entries.get(identity);
    this.#remember(identity, entry?.resource);
    this.#entries.set(identity, { resource, owners: (entry?.owners ?? 0) + 1 });
  }

  #remember(identity: string, resource: Resource | undefined): void {
    if (!this.#before.has(identity)) this.#before.set(identity, resource);
  }
}
