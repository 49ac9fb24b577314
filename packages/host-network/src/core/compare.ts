import { differsInMtu, identityOf, isSame, type Resource } from "./resource.ts";
import type { ResourceChange, ResourceSet } from "./resource-set.ts";
import type { Steps } from "./steps.ts";

/** Computes the changes that turn the resources in the kernel (`found`) into the wanted ones. */
export function* compare(found: readonly Resource[], wanted: ResourceSet): Steps<ResourceChange[]> {
  const present = new Map<string, Resource>();
  for (const resource of found) {
    present.set(identityOf(resource), resource);
    yield;
  }
  const changes: ResourceChange[] = [];
  for (const [identity, after] of wanted) {
    const before = present.get(identity);
    if (!isSame(before, after)) changes.push({ before, after });
    present.delete(identity);
    yield;
  }
  // The remaining resources are not wanted.
  for (const before of present.values()) changes.push({ before, after: undefined });
  return yield* withDroppedResources(changes, wanted);
}

/** Takes the changes that turn the last applied resources into the wanted ones. */
export function* takeChanges(wanted: ResourceSet): Steps<ResourceChange[]> {
  return yield* withDroppedResources(yield* wanted.takeChanges(), wanted);
}

/**
 * Adds resources that the kernel drops as a side effect: a bridge loses its neighbours when its MAC
 * address changes, and a new tunnel has no forwarding entries.
 */
function* withDroppedResources(
  changes: readonly ResourceChange[],
  wanted: ResourceSet,
): Steps<ResourceChange[]> {
  const remade = new Set<string>();
  for (const { before, after } of changes) {
    if (before === undefined || differsInMtu(before, after)) continue;
    if (after?.kind === "bridge" || after?.kind === "tunnel") remade.add(after.name);
  }
  if (remade.size === 0) return [...changes];
  const isLost = (resource: Resource | undefined): boolean =>
    (resource?.kind === "neighbour" || resource?.kind === "path") && remade.has(resource.device);
  const all = changes.filter(({ before, after }) => !isLost(after ?? before));
  for (const [, after] of wanted) {
    if (isLost(after)) all.push({ before: undefined, after });
    yield;
  }
  return all;
}
