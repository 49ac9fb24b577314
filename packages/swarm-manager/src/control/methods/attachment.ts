import type { Attachment, Network, Node, Transaction, View } from "@waggle/swarm-state";
import { addressKey, formatIpv4, hostnameOf, parseIpv4 } from "@waggle/swarm-state/internal";
import {
  attachedContainerSchema,
  attachmentSchema,
  list,
  optional,
  record,
  text,
} from "@waggle/swarm-state/schema";
import { isAddressTaken, isReserved } from "../../addressing/choose-address.ts";
import { contains, parseSubnet } from "../../addressing/ipv4.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { AddressAllocator } from "../../planner/address-allocator.ts";
import { isCapable } from "../../planner/capabilities.ts";
import { networkNeeds } from "../../planner/network-needs.ts";
import { hasOverlay, isInNetwork } from "../../planner/task-networks.ts";
import { readParameters, requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import type { AttachmentRequest, CoreWrites } from "../api.ts";
import { ALIASES_LENGTH_MAX, ATTACHMENTS_PER_NODE_MAX, CONTAINER_ALIASES_MAX } from "../limits.ts";
import type { WriteMethods } from "../method.ts";
import { validateAliases } from "../validate/values.ts";
import { selectObjects } from "./select-objects.ts";

type Writes = Pick<CoreWrites, "createAttachment" | "updateAttachment" | "removeAttachment">;

const name = text(ALIASES_LENGTH_MAX);
const createRequest = record<AttachmentRequest>({
  nodeId: requestId,
  id: requestId,
  network: name,
  address: optional(name),
  aliases: list(name, ALIASES_LENGTH_MAX),
});
const updateRequest = record<Parameters<Writes["updateAttachment"]>[0]>({
  nodeId: requestId,
  id: requestId,
  container: attachedContainerSchema,
});

/**
 * The writes for network attachments. Nodes send them, so each is validated, even on the leader
 * itself. All are idempotent.
 */
export const attachmentWrites: WriteMethods<Writes> = {
  createAttachment: {
    request: createRequest,
    answer: {
      parse: (value) => (value === null ? null : attachmentSchema.read(value, "attachment")),
    },
    run: ({ store, clock }, given) => {
      const request = readParameters(createRequest, "request", given);
      validateAliases(request.aliases);
      if (request.aliases.length > CONTAINER_ALIASES_MAX) {
        throw invalid(`a container can have at most ${CONTAINER_ALIASES_MAX} aliases in a network`);
      }
      if (request.aliases.join("").length > ALIASES_LENGTH_MAX) {
        throw invalid(
          `the aliases of a container can have at most ${ALIASES_LENGTH_MAX} characters`,
        );
      }
      return store.update((tx) => create(tx, request, clock?.now() ?? 0));
    },
  },
  updateAttachment: {
    request: updateRequest,
    run: async ({ store }, given) => {
      const { nodeId, id, container } = readParameters(updateRequest, "request", given);
      await store.update((tx) => replace(tx, { nodeId, id }, (old) => [{ ...old, container }]));
    },
  },
  removeAttachment: {
    request: record<Parameters<Writes["removeAttachment"]>[0]>({
      nodeId: requestId,
      id: requestId,
    }),
    run: ({ store }, request) => store.update((tx) => replace(tx, request, () => [])),
  },
};

/** @throws ControlError `failed-precondition` if a container is attached to the network. */
export function refuseAttached(view: View, id: string): void {
  for (const node of view.listBy("node", "network", id)) {
    const attachment = node.attachments?.find(({ networkId }) => networkId === id);
    if (attachment === undefined) continue;
    throw precondition(
      `network ${id} is in use by container ${attachment.container?.name ?? attachment.address} on node ${hostnameOf(node)}:` +
        " remove or disconnect the container, or remove the node if it is lost",
    );
  }
}

function replace(
  tx: Transaction,
  { nodeId, id }: { readonly nodeId: string; readonly id: string },
  change: (attachment: Attachment) => readonly Attachment[],
): void {
  const node = requireObject(tx, "node", nodeId);
  if (node.attachments?.some((each) => each.id === id) !== true) return;
  const attachments = node.attachments.flatMap((each) => (each.id === id ? change(each) : [each]));
  tx.update({ ...node, attachments: attachments.length > 0 ? attachments : undefined });
}

function create(tx: Transaction, request: AttachmentRequest, nowMs: number): Attachment | null {
  const node = requireObject(tx, "node", request.nodeId);
  const { attachments = [], addresses = [] } = node;
  const existing = attachments.find(({ id }) => id === request.id);
  if (existing !== undefined) return existing;
  // Tasks, nodes and attachments are all members of networks, which agents know by id. With the id
  // of a service, the container would get that service's connections.
  const isUsed = (["task", "node", "service"] as const).some(
    (kind) => tx.get(kind, request.id) !== undefined,
  );
  if (isUsed || tx.countBy("node", "attachment", request.id) > 0) {
    throw new ControlError("already-exists", `the id ${request.id} is in use`);
  }
  const network = findNetwork(tx, request.network);
  if (network === undefined) return null;
  requireAttachable(node, network);

  const allocator = new AddressAllocator(tx, nowMs);
  const take = (holderId: string): string => {
    const taken = allocator.takeOne(network.id, holderId);
    if (taken === undefined) throw precondition(allocator.explain([network.id]));
    return taken.address;
  };
  const networkId = network.id;
  const address =
    request.address === undefined ? take(request.id) : checkAddress(tx, network, request.address);
  allocator.reserve({ networkId, address });
  const own = isInNetwork(node, networkId) ? [] : [{ networkId, address: take(node.id) }];
  const attachment = { id: request.id, networkId, address, aliases: request.aliases };
  tx.update({
    ...node,
    addresses: [...addresses, ...own],
    attachments: [...attachments, attachment],
  });
  return attachment;
}

/** Finds a network by id, name or id prefix. */
function findNetwork(view: View, text: string): Network | undefined {
  const named = view.get("network", text) ?? view.byName("network", text);
  if (named !== undefined || text === "") return named;
  const [first, second] = selectObjects(view, "network", { idPrefixes: [text] });
  return second === undefined ? first : undefined;
}

function requireAttachable(node: Node, network: Network): void {
  if (!network.spec.attachable) {
    throw precondition(
      `network ${network.spec.name} not manually attachable: only networks that were created with --attachable take containers`,
    );
  }
  if (!hasOverlay(node)) {
    throw precondition(
      "this node has no overlay networks: `swarm-node doctor network` on a manager names what it lacks",
    );
  }
  const missing = networkNeeds(network).find((need) => !isCapable(node, need));
  if (missing !== undefined) throw precondition(`this node has no ${missing.name}`);
  if ((node.attachments?.length ?? 0) >= ATTACHMENTS_PER_NODE_MAX) {
    throw precondition(
      `the containers of a node can have at most ${ATTACHMENTS_PER_NODE_MAX} addresses in the swarm's networks: remove some`,
    );
  }
}

/**
 * Returns the address that the user chose, in its usual spelling. It may be outside of the
 * network's `range`.
 */
function checkAddress(view: View, network: Network, text: string): string {
  const first = parseIpv4(text);
  const [subnet, engine] = [parseSubnet(network.subnet), parseSubnet(network.engineRange)];
  const where = `network ${network.spec.name} (${network.subnet})`;
  if (first === undefined || !subnet || !engine || !contains(subnet, { first, size: 1 })) {
    throw invalid(`address ${text} is not in ${where}`);
  }
  const address = formatIpv4(first);
  if (isReserved(first, subnet, engine)) {
    throw invalid(
      `address ${address} is reserved in ${where}, as are its first two addresses and ${network.engineRange}`,
    );
  }
  if (isAddressTaken(view, addressKey({ networkId: network.id, address }))) {
    throw new ControlError(
      "already-exists",
      `address ${address} of ${where} is in use. To keep addresses free for --ip, create the network with --ip-range`,
    );
  }
  return address;
}
