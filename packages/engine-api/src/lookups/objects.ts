import type { FullControlApi, ObjectName } from "@waggle/swarm-manager";
import type { NetworkAddress } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type NetworksById, networksById } from "../objects/network.ts";

/** What users call an object. */
export interface Named {
  readonly id: string;
  readonly name: string;
}

/**
 * Finds an object by full id, else by exact name, else by a unique prefix of its id.
 * @throws EngineApiError 404 if nothing matches, 400 if several objects do.
 */
export function lookUp<T extends Named>(objects: readonly T[], kind: string, wanted: string): T {
  return onlyOne(objectsCalled(objects, wanted), kind, wanted);
}

/** The object with this full id, else those with this name, else those whose id starts so. */
export function objectsCalled<T extends Named>(objects: readonly T[], wanted: string): T[] {
  const exact = objects.find(({ id }) => id === wanted);
  if (exact !== undefined) return [exact];
  // An empty string matches neither objects without a name nor every id.
  const candidates = wanted === "" ? [] : objects;
  const named = candidates.filter(({ name }) => name === wanted);
  return named.length > 0 ? named : candidates.filter(({ id }) => id.startsWith(wanted));
}

/**
 * Returns the id of the object that a user means: by full id, else by exact name, else by a unique prefix of its id.
 * @throws EngineApiError 404 if nothing matches, 400 if several objects do.
 */
export async function findId(
  control: Pick<FullControlApi, "findIds">,
  kind: ObjectName["kind"],
  text: string,
): Promise<string> {
  return onlyOne(await control.findIds({ kind, text }), kind, text);
}

/** Reads the networks in which the objects have addresses. */
export async function findNetworksOf<T>(
  control: Pick<FullControlApi, "listNetworks">,
  objects: readonly T[],
  addressesOf: (object: T) => readonly NetworkAddress[] | undefined,
): Promise<NetworksById> {
  const ids = new Set<string>();
  for (const object of objects)
    for (const { networkId } of addressesOf(object) ?? []) ids.add(networkId);
  return networksById(ids.size === 0 ? [] : await control.listNetworks({ idPrefixes: [...ids] }));
}

function onlyOne<T>(matches: readonly T[], kind: string, wanted: string): T {
  const [first, ...others] = matches;
  if (first === undefined) throw new EngineApiError(404, `${kind} ${wanted} not found`);
  if (others.length > 0) {
    throw new EngineApiError(
      400,
      `${kind} ${wanted} is ambiguous (${matches.length} matches found)`,
    );
  }
  return first;
}
