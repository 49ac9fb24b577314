import type {
  ControlApi,
  NodeView,
  ObjectName,
  ReadOptions,
  ServiceView,
} from "@waggle/swarm-manager";
import type { NetworkAddress, Task } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { EngineApiError, toApiError } from "../errors.ts";
import { type Named, matchByIdOrName } from "../filters.ts";
import type { Exchange } from "../http/exchange.ts";
import { type NetworksById, networksById } from "../objects/network.ts";

/**
 * Finds an object by full id, else by exact name, else by a unique prefix of its id.
 * @throws EngineApiError 404 if nothing matches, 400 if several objects do.
 */
export function lookUp<T extends Named>(objects: readonly T[], kind: string, wanted: string): T {
  return onlyOne(matchByIdOrName(objects, wanted), kind, wanted);
}

/**
 * Returns the id of the object that a user means: by full id, else by exact name, else by a unique
 * prefix of its id.
 * @throws EngineApiError 404 if nothing matches, 400 if several objects do.
 */
export async function findId(
  control: Pick<ControlApi, "findIds">,
  kind: ObjectName["kind"],
  text: string,
): Promise<string> {
  return onlyOne(await control.findIds({ kind, text }), kind, text);
}

/** Reads the networks in which the objects have addresses. */
export async function findAttachedNetworks<T>(
  control: Pick<ControlApi, "listNetworks">,
  objects: readonly T[],
  addressesOf: (object: T) => readonly NetworkAddress[] | undefined,
): Promise<NetworksById> {
  const ids = new Set<string>();
  for (const object of objects) {
    for (const { networkId } of addressesOf(object) ?? []) ids.add(networkId);
  }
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

/**
 * If `wanted` is a full id, gets the object with one read. `undefined` for other texts or if there
 * is no such object.
 */
export async function findById<T>(
  wanted: string,
  get: (id: string) => Promise<T>,
): Promise<T | undefined> {
  if (!/^[0-9a-z]{25}$/.test(wanted)) return undefined;
  try {
    return await get(wanted);
  } catch (error) {
    if (toApiError(error).status === 404) return undefined;
    throw error;
  }
}

/** Finds the service that the URL path identifies. */
export async function findService(
  { ports, params }: Exchange,
  options?: ReadOptions,
): Promise<ServiceView> {
  const control = requireControl(ports);
  const wanted = params["id"] ?? "";
  const found = await findById(wanted, (id) => control.getService(id, options));
  return found ?? control.getService(await findId(control, "service", wanted));
}

/** Finds the task that the URL path identifies. */
export async function findTask({ ports, params }: Exchange): Promise<Task> {
  const control = requireControl(ports);
  return control.getTask(await findId(control, "task", params["id"] ?? ""));
}

/** Finds the node that the URL path identifies. */
export async function findNode(
  { ports, params }: Exchange,
  options?: ReadOptions,
): Promise<NodeView> {
  const control = requireControl(ports);
  const wanted = params["id"] ?? "";
  const found = await findById(wanted, (id) => control.getNode(id, options));
  return found ?? control.getNode(await findId(control, "node", wanted));
}
