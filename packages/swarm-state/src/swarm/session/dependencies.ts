import { list, optional, record, variants } from "../../helpers/schema/composites.ts";
import { flag, integer, oneOf } from "../../helpers/schema/scalars.ts";
import type { Fields, Schema } from "../../helpers/schema/schema.ts";
import { LIST_ITEMS_MAX } from "../limits.ts";
import {
  count,
  longTexts,
  objectId,
  portNumber,
  shortText,
  wireGuardKey,
} from "../objects/fields.ts";
import { type Config, configSchema, type Secret, secretSchema } from "../objects/file-content.ts";
import { type NetworkAddress, networkAddressSchema } from "../objects/network-address.ts";
import { type Network, networkSchema } from "../objects/network.ts";
import { type PortConfig, portSchema } from "../objects/service.ts";
import { type TargetPort, targetPortsSchema } from "../objects/target-ports.ts";
import { type Site, siteSchema } from "./site.ts";

/** A task, node or attachment in one of this node's networks. */
export interface NetworkMember {
  readonly kind: "member";
  /** Id of the task, node or attachment. */
  readonly id: string;
  readonly nodeId: string;
  /** The node's IP address outside of the overlay networks. */
  readonly host: string;
  /** The node's WireGuard key, if the member is in an encrypted network. */
  readonly hostKey?: string | undefined;
  readonly addresses: readonly NetworkAddress[];
  /**
   * Empty for a node. An attachment has its own id here, which tells it from a node.
   */
  readonly serviceId: string;
  /** DNS names of this member alone, e.g. `web.2.TASKID`. */
  readonly names: readonly string[];
  /**
   * Only for a task: its host name and the short id of its container. They are separate from
   * `names`, which also resolve in the ingress network.
   */
  readonly aliases?: readonly string[] | undefined;
  /** Only for a task: the DNS servers of its spec, if it has any. */
  readonly resolvers?: readonly string[] | undefined;
  /** Whether it gets traffic: it runs, is healthy, and will not be stopped. */
  readonly ready: boolean;
  /**
   * Only for a task that is not ready: it will be as soon as it runs. Its node may report that by
   * gossip.
   */
  readonly isStarting?: boolean | undefined;
  /**
   * Only for a Compose task: its slot, or its node in a global service. The task resolves its
   * service's names to itself.
   */
  readonly replica?: string | undefined;
  /**
   * Only for a Compose task, from its start until it is healthy: it is a fallback, which other
   * tasks reach only while its service has no ready task. Unrelated to standby copies of volumes.
   */
  readonly isStandby?: boolean | undefined;
  /**
   * Only for a node: whether its availability is `drain`. Its health check for load balancers then
   * fails.
   */
  readonly isDrained?: boolean | undefined;
  /** Only for a node: `NodeDescription.overlayMtu`. */
  readonly overlayMtu?: number | undefined;
  /**
   * Only for a task: the network in which it gets connections with the client's address; see
   * `directNetworkOf`.
   */
  readonly directNetworkId?: string | undefined;
  /** Only for an attachment: the id of its container, or "" while that is created. */
  readonly containerId?: string | undefined;
  /** Its networks if its node has only a relay. It has no addresses then. */
  readonly relayNetworkIds?: readonly string[] | undefined;
  /** Only for a task with `relayNetworkIds`: the ports on which its node's relay reaches it. */
  readonly targetPorts?: readonly TargetPort[] | undefined;
  /** The port of the relay on `host`, while it runs. */
  readonly relayPort?: number | undefined;
}

/** The fields of a member that change when its task starts or stops. An absent one is removed. */
export type MemberState = Pick<
  NetworkMember,
  "id" | "ready" | "isStarting" | "isStandby" | "aliases"
>;

/** Returns exactly the fields of a {@link MemberState}, also the absent ones. */
export function stateOfMember({
  id,
  ready,
  isStarting,
  isStandby,
  aliases,
}: MemberState): MemberState {
  return { id, ready, isStarting, isStandby, aliases };
}

/** A service in one of this node's networks. */
export interface NetworkService {
  readonly kind: "endpoint";
  /** Id of the service. */
  readonly id: string;
  readonly networks: readonly {
    readonly networkId: string;
    /** The service's DNS names in this network: its own and its aliases. */
    readonly names: readonly string[];
    /** Absent: the names resolve to the addresses of the tasks. */
    readonly virtualAddress?: string | undefined;
  }[];
  /** Ports in mode `ingress`, each with its published port. */
  readonly ports: readonly PortConfig[];
  /** The ports on which its tasks listen, the main one first. */
  readonly targetPorts?: readonly TargetPort[] | undefined;
  /** The TCP ports of its tasks to which routes lead. */
  readonly routedPorts?: readonly number[] | undefined;
  /** See `ServiceEndpoint.proxyProtocol`. */
  readonly proxyProtocol?: number | undefined;
  /**
   * Groups siblings: the services of a Compose project that run the same program share this number.
   */
  readonly siblingGroup?: number | undefined;
  /** Whether its siblings see its virtual IP as the source of its TCP connections. */
  readonly callsFromVirtualIp?: boolean | undefined;
  /** `ServiceEndpoint.isIsolated`. */
  readonly isIsolated?: boolean | undefined;
}

/**
 * An object that a node's tasks need besides their specs. A secret is sent only to nodes with a
 * task that uses it. Kind and id identify a dependency.
 */
export type Dependency = Secret | Config | Network | NetworkMember | NetworkService | Site;

const stateFields: Fields<MemberState> = {
  id: objectId,
  ready: flag,
  isStarting: optional(flag),
  isStandby: optional(flag),
  aliases: optional(longTexts),
};

/** Schema of {@link MemberState}. */
export const memberStateSchema: Schema<MemberState> = record<MemberState>(stateFields);

const memberSchema = record<NetworkMember>({
  kind: oneOf(["member"]),
  ...stateFields,
  nodeId: objectId,
  host: shortText,
  hostKey: optional(wireGuardKey),
  addresses: list(networkAddressSchema, LIST_ITEMS_MAX),
  serviceId: shortText,
  names: longTexts,
  resolvers: optional(longTexts),
  replica: optional(shortText),
  isDrained: optional(flag),
  overlayMtu: optional(count),
  directNetworkId: optional(objectId),
  containerId: optional(shortText),
  relayNetworkIds: optional(list(objectId, LIST_ITEMS_MAX)),
  targetPorts: optional(targetPortsSchema),
  relayPort: optional(portNumber),
});

const endpointSchema = record<NetworkService>({
  kind: oneOf(["endpoint"]),
  id: objectId,
  networks: list(
    record<NetworkService["networks"][number]>({
      networkId: objectId,
      names: longTexts,
      virtualAddress: optional(shortText),
    }),
    LIST_ITEMS_MAX,
  ),
  ports: list(portSchema, LIST_ITEMS_MAX),
  targetPorts: optional(targetPortsSchema),
  routedPorts: optional(list(portNumber, LIST_ITEMS_MAX)),
  proxyProtocol: optional(integer(1, 2)),
  siblingGroup: optional(integer(1, 2 ** 31)),
  callsFromVirtualIp: optional(flag),
  isIsolated: optional(flag),
});

/** Schema of {@link Dependency}. */
export const dependencySchema: Schema<Dependency> = variants<Dependency, "kind">("kind", {
  secret: { schema: secretSchema },
  config: { schema: configSchema },
  network: { schema: networkSchema },
  member: { schema: memberSchema },
  endpoint: { schema: endpointSchema },
  site: { schema: siteSchema },
});

/** Key of a dependency: its kind, a slash, its id. */
export function dependencyKey({ kind, id }: Pick<Dependency, "kind" | "id">): string {
  return `${kind}/${id}`;
}
