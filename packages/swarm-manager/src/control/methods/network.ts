import { hasEnded } from "@waggle/swarm-state";
import { textKeys } from "@waggle/swarm-state/internal";
import type {
  Network,
  NetworkSpec,
  ObjectDraft,
  Task,
  Transaction,
  View,
} from "@waggle/swarm-state";
import { networkSchema, networkSpecSchema, record } from "@waggle/swarm-state/schema";
import { formatSubnet } from "../../addressing/ipv4.ts";
import { ControlError, precondition } from "../../errors.ts";
import { isLive } from "../../planner/task-predicates.ts";
import { readParameters, requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import { findIngress, ingressNetworks } from "../../rules/endpoints/ingress.ts";
import type { CoreReads, CoreWrites } from "../api.ts";
import { VXLAN_ID_MAX, VXLAN_ID_MIN } from "../limits.ts";
import type { ReadMethods, WriteMethods } from "../method.ts";
import { validateNetwork } from "../validate/network.ts";
import { refuseAttached } from "./attachment.ts";
import { withSwarmEncryption } from "../../rules/network-encryption.ts";
import { ipv6Fields } from "./network-ipv6.ts";
import { subnetFor, subnetWarnings } from "./network-subnet.ts";
import { byId, type Candidates } from "./read-list.ts";
import { selectObjects } from "./select-objects.ts";

/**
 * Prefix length of the last part of each subnet, which the nodes' Engines use for their own
 * containers.
 */
const ENGINE_RANGE_BITS = 29;

export const DEFAULT_INGRESS: NetworkSpec = {
  name: "ingress",
  labels: {},
  driver: { name: "overlay", options: {} },
  internal: false,
  attachable: false,
  ingress: true,
};

export const networkReads: ReadMethods<
  Pick<CoreReads, "listNetworks" | "getNetwork" | "getNetworkWarnings">
> = {
  listNetworks: (view, selection = {}) => {
    const { idParts, nameParts } = selection;
    return selectObjects(view, "network", selection, {
      candidates: [
        withAnyPart(view, "id-part", idParts),
        withAnyPart(view, "name-part", nameParts),
      ],
      matches: ({ id, spec }) =>
        idParts?.some((part) => id.includes(part)) !== false &&
        nameParts?.some((part) => spec.name.includes(part)) !== false,
    });
  },
  getNetwork: (view, id) => requireObject(view, "network", id),
  getNetworkWarnings: (view, id) => subnetWarnings(view, requireObject(view, "network", id)),
};

/** Networks that may contain one of the texts. `undefined` if a text is too short for the index. */
function withAnyPart(
  view: View,
  index: "id-part" | "name-part",
  parts: readonly string[] | undefined,
): Candidates<Network> | undefined {
  if (parts === undefined) return undefined;
  const count = (key: string): number => view.countBy("network", index, key);
  const found = new Set<Network>();
  for (const part of parts) {
    const [rarest] = textKeys(part).toSorted((a, b) => count(a) - count(b));
    if (rarest === undefined) return undefined;
    for (const network of view.listBy("network", index, rarest)) found.add(network);
  }
  return { size: found.size, lists: () => [[...found].sort(byId)] };
}

export const networkWrites: WriteMethods<Pick<CoreWrites, "createNetwork" | "removeNetwork">> = {
  createNetwork: {
    request: record<Parameters<CoreWrites["createNetwork"]>[0]>({ spec: networkSpecSchema }),
    answer: networkSchema,
    run: async ({ store, newId }, request) => {
      validateNetwork(request.spec);
      const spec = readParameters(networkSpecSchema, "spec", request.spec);
      const id = newId();
      await store.update((tx) => writeNewNetwork(tx, id, spec));
      return requireObject(store.view(), "network", id);
    },
  },
  removeNetwork: {
    request: record<Parameters<CoreWrites["removeNetwork"]>[0]>({ id: requestId }),
    run: ({ store }, { id }) =>
      store.update((tx) => {
        requireNetworkUnused(tx, requireObject(tx, "network", id));
        tx.delete("network", id);
      }),
  },
};

/**
 * Creates a network in the transaction. `spec` must be valid. For `addresses`, see
 * {@link subnetFor}.
 */
export function writeNewNetwork(
  tx: Transaction,
  id: string,
  spec: NetworkSpec,
  addresses = 0,
): void {
  const ingress = spec.ingress ? findIngress(tx) : undefined;
  if (ingress !== undefined) {
    throw new ControlError("already-exists", `ingress network (${ingress.id}) is already present`);
  }
  if (tx.byName("network", spec.name) !== undefined) {
    throw new ControlError("already-exists", `network with name ${spec.name} already exists`);
  }
  tx.create<Network>(draftNetwork(tx, id, spec, addresses));
}

/**
 * The ingress network, which carries traffic to published ports. Created when the first service
 * needs it.
 */
export function requireIngress(tx: Transaction, newId: () => string): Network {
  const existing = findIngress(tx);
  if (existing !== undefined) return existing;
  const id = newId();
  tx.create<Network>(draftNetwork(tx, id, DEFAULT_INGRESS, 0));
  return requireObject(tx, "network", id);
}

/**
 * A network with free subnets and a free VXLAN id. For `addresses`, see {@link subnetFor}.
 * @throws ControlError `invalid-argument`, `failed-precondition`
 */
export function draftNetwork(
  view: View,
  id: string,
  spec: NetworkSpec,
  addresses: number,
): ObjectDraft<Network> {
  const subnet = subnetFor(view, spec, addresses);
  const { first, size } = subnet;
  const engineSize = 2 ** (32 - ENGINE_RANGE_BITS);
  const engineRange = { first: first + size - engineSize, prefixLength: ENGINE_RANGE_BITS };
  return {
    kind: "network",
    id,
    ...withSwarmEncryption(view, spec),
    vxlanId: allocateVxlanId(view, id),
    subnet: formatSubnet(subnet),
    engineRange: formatSubnet({ ...engineRange, size: engineSize }),
    ...ipv6Fields(view, id, spec, subnet),
  };
}

/**
 * Allocates a VXLAN id. The search does not start at the lowest: nodes may still use the id of a
 * removed network, until its last tasks have stopped.
 */
function allocateVxlanId(view: View, networkId: string): number {
  const count = VXLAN_ID_MAX - VXLAN_ID_MIN + 1;
  for (let at = parseInt(networkId.slice(-8), 36) % count; ; at = (at + 1) % count) {
    const id = VXLAN_ID_MIN + at;
    const [holder] = view.listBy("network", "vxlan", String(id));
    if (holder === undefined) return id;
  }
}

/**
 * Checks that a network can be removed. Tasks that will be stopped do not count, because
 * `docker stack rm` removes networks directly after their services.
 * @throws ControlError `failed-precondition` while the network is in use.
 */
export function requireNetworkUnused(view: View, network: Network): void {
  const { id, spec, isRetired = false } = network;
  // The services of a retired ingress network are about to move to the current one.
  for (const used of spec.ingress && !isRetired ? ingressNetworks(view) : [network]) {
    const [service] = view.listBy("service", "network", used.id);
    if (service === undefined) continue;
    throw precondition(
      spec.ingress
        ? `ingress network cannot be removed because service ${service.id} depends on it`
        : `network ${id} is in use by service ${service.id}`,
    );
  }
  for (const task of view.listBy("task", "network", id)) {
    if (isUsing(view, task)) throw precondition(`network ${id} is in use by task ${task.id}`);
  }
  refuseAttached(view, id);
}

/**
 * Whether the task keeps its network in use. Tasks of a removed service do not count: the
 * orchestrator stops them soon.
 */
function isUsing(view: View, task: Task): boolean {
  return isLive(task) && !hasEnded(task) && view.get("service", task.serviceId) !== undefined;
}
