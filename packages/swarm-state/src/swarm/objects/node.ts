import { HOST_ROUTES_MAX, LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, integer, matching, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { type Attachment, attachmentSchema } from "./attachment.ts";
import { issuedCertificateSchema, issuerSchema } from "./authority.ts";
import type { IssuedCertificate, Issuer } from "./authority.ts";
import { type NodeOutage, nodeOutageSchema } from "./causes.ts";
import {
  amount,
  labels,
  type Labels,
  longText,
  longTexts,
  portNumber,
  shortText,
  wireGuardKey,
} from "./fields.ts";
import { type GenericResource, genericResources } from "./generic-resource.ts";
import { annotationFields, type Annotations, metaFields, type ObjectMeta } from "./meta.ts";
import { type NetworkAddress, networkAddressSchema } from "./network-address.ts";
import { type EncryptionStage, encryptionStageSchema } from "./network.ts";
import { type NodeCondition, nodeConditionsSchema } from "./node-condition.ts";
import { type NodeVolumes, nodeVolumesSchema } from "./node-volumes.ts";

/** A node's role. All nodes run tasks; managers also store the swarm's state. */
export type NodeRole = "worker" | "manager";
/** Whether a node gets tasks: `pause` keeps the current ones, `drain` moves them to other nodes. */
export type Availability = "active" | "pause" | "drain";

/** The user-defined settings of a node. */
export interface NodeSpec extends Annotations {
  /** The desired role. {@link Node.manager} shows whether the node is a manager now. */
  readonly role: NodeRole;
  readonly availability: Availability;
}

/** The resources that a node offers to tasks. */
export interface NodeResources {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  readonly generic?: readonly GenericResource[] | undefined;
}

/** A plugin of the node's Engine. */
export interface EnginePlugin {
  /** `Volume`, `Network` or `Log`, as in Docker's API. */
  readonly type: string;
  readonly name: string;
}

/** The certificates that a node uses. */
export interface NodeTls {
  /** The root that it trusts, as PEM. Empty before its first certificate. */
  readonly trustRoot: string;
  /** The signer of its own certificate. Absent before its first one. */
  readonly issuer?: Issuer | undefined;
}

/** Addresses that a node's machine reaches without the swarm. */
export interface HostRoute {
  /** e.g. `192.168.1.0/24` or `fd00:1::/64`. */
  readonly subnet: string;
  /** Name of the network interface. */
  readonly device: string;
  /** Whether the machine is in this subnet itself. Otherwise it reaches it through a gateway. */
  readonly isDirect: boolean;
}

/** The ports on which a node serves routes. 0: it chooses one when the first route exists. */
export interface RoutePorts {
  readonly http: number;
  readonly https: number;
}

/** The description of a node, which its agent reports when it opens a session. */
export interface NodeDescription {
  readonly hostname: string;
  readonly platform: { readonly os: string; readonly architecture: string };
  readonly resources: NodeResources;
  readonly engine: {
    readonly version: string;
    readonly labels: Labels;
    /** The node's executors: always `process`, and `docker` if it has a Docker Engine. */
    readonly executors: readonly string[];
    /**
     * The node's network capabilities: `overlay`, or `overlay-over-ipv6` if its own address is an
     * IPv6 address; and `ipv6` for networks with IPv6.
     */
    readonly networks?: readonly string[] | undefined;
    /** The node's public key for encrypted networks. Absent if it does not support them. */
    readonly wireGuardKey?: string | undefined;
    /**
     * Present if the node can relay connections. `port`: where other relays reach it; 0 while it
     * does not run.
     */
    readonly relay?: { readonly port: number } | undefined;
    readonly plugins?: readonly EnginePlugin[] | undefined;
    /**
     * The resource limits that the node can enforce for process tasks: `memory`, `cpu`, `pids`.
     * Absent: none.
     */
    readonly processLimits?: readonly string[] | undefined;
    /** The node's feature flags, such as each `ProcessFeature`. Absent: none. */
    readonly features?: readonly string[] | undefined;
    /**
     * The volumes that its Docker Engine last reported. Absent without an Engine, and in data from
     * before 0.6.0.
     */
    readonly volumes?: NodeVolumes | undefined;
  };
  /** Address of the node's transport: `host:port`. */
  readonly address: string;
  /**
   * The node's release of Waggle. `engine.version` is that of its Docker Engine, if it has one.
   * Absent in data from before 0.9.0.
   */
  readonly version?: string | undefined;
  /** The version of the node's protocols as a whole. Absent up to 0.30.0. */
  readonly peerVersion?: number | undefined;
  /**
   * A random id of the agent's process. It distinguishes a cloned node from the original, even at
   * the same address.
   */
  readonly runId?: string | undefined;
  /** The port of a manager's dashboard, on its loopback. */
  readonly dashboardPort?: number | undefined;
  /**
   * Where users reach a manager, as `host:port`. Absent while the swarm has no users; a part is
   * absent if its port is not open.
   */
  readonly userPorts?:
    | { readonly api?: string | undefined; readonly dashboard?: string | undefined }
    | undefined;
  /**
   * Absent if the node cannot serve routes. Only nodes with this field are sent virtual hosts
   * (`Site`).
   */
  readonly routePorts?: RoutePorts | undefined;
  /**
   * The routes whose requests through this node mostly fail, each with the status of one such
   * request.
   */
  readonly failingRoutes?:
    | readonly { readonly host: string; readonly path: string; readonly status: number }[]
    | undefined;
  /**
   * Largest MTU of a plain overlay network that the node's interface can carry. Absent: unknown.
   */
  readonly overlayMtu?: number | undefined;
  /** While its networks are being encrypted: the stage that works on this node. */
  readonly encryptionStage?: EncryptionStage | undefined;
  /**
   * The host's IPv4 routes, which new networks must not shadow. Reported only by nodes with overlay
   * networks.
   */
  readonly hostRoutes?: readonly HostRoute[] | undefined;
  /** The same for IPv6. */
  readonly ipv6HostRoutes?: readonly HostRoute[] | undefined;
  /**
   * Absent if the node does not support certificates. Only nodes with this field get `trust`
   * messages.
   */
  readonly tls?: NodeTls | undefined;
  /** The node is about to stop, and its tasks continue. */
  readonly isRestarting?: boolean | undefined;
  /** The node holds or renews leases of volumes, and needs the leader to end them. */
  readonly hasLeases?: boolean | undefined;
  /** The problems that the node has now. Absent: none. */
  readonly conditions?: readonly NodeCondition[] | undefined;
}

/**
 * Whether the node is available. `ready`: it has a session with a manager. `unknown`: it has none,
 * but is not down. `disconnected`: it restarts.
 */
export type NodeState = "unknown" | "down" | "ready" | "disconnected";

/** The node's state as the leader sees it. */
export interface NodeStatus {
  readonly state: NodeState;
  readonly message: string;
  /** Source address of the session, or the address that the node announced: `host:port`. */
  readonly address: string;
}

/**
 * Present while the node is a member of the Raft group. Reachability and leadership are not stored:
 * API responses add them.
 */
export interface ManagerMembership {
  readonly raftId: number;
  /** Address of the manager's transport: `host:port`. */
  readonly address: string;
  /** The state version that this manager understands; see `STATE_VERSION`. Absent means 1. */
  readonly stateVersion?: number | undefined;
}

/** A machine in the swarm. */
export interface Node extends ObjectMeta {
  readonly kind: "node";
  readonly spec: NodeSpec;
  /** Absent until the node's first session. */
  readonly description: NodeDescription | undefined;
  /** The name that the node gave when it joined. Absent when its description has it. */
  readonly hostname?: string | undefined;
  readonly status: NodeStatus;
  readonly manager: ManagerMembership | undefined;
  /** The node's own address in each overlay network that it is connected to. */
  readonly addresses?: readonly NetworkAddress[] | undefined;
  /** Addresses of the containers on this node that are not tasks. */
  readonly attachments?: readonly Attachment[] | undefined;
  /** Absent until the node gets its first certificate. */
  readonly certificate?: IssuedCertificate | undefined;
  /** The last time that the node was marked as down. It stays when the node is ready again. */
  readonly outage?: NodeOutage | undefined;
  /** When it last became ready after a restart or an outage. */
  readonly returnedAtMs?: number | undefined;
}

/** The node's host name. Empty if it is not known yet. */
export function hostnameOf({ description, hostname = "" }: Node): string {
  return description?.hostname ?? hostname;
}

const NO_CONDITIONS: readonly NodeCondition[] = Object.freeze([]);

/**
 * The problems that the node has now. None if it is down, because its last report is outdated then.
 */
export function conditionsOf({ description, status }: Node): readonly NodeCondition[] {
  return (status.state === "down" ? undefined : description?.conditions) ?? NO_CONDITIONS;
}

/**
 * A node with this label and the value `false` serves no routes, and gets none of their keys and
 * passwords.
 */
export const SERVE_ROUTES_LABEL = "waggle.serve-routes";

/** Undefined if the node serves no routes. */
export function routePortsOf({
  spec,
  description,
}: Pick<Node, "spec" | "description">): RoutePorts | undefined {
  return spec.labels[SERVE_ROUTES_LABEL] === "false" ? undefined : description?.routePorts;
}

/** Whether a node supports overlay networks, with an address of either family. */
export function offersOverlay({ networks = [] }: NodeDescription["engine"]): boolean {
  return networks.includes("overlay") || networks.includes("overlay-over-ipv6");
}

/** Schema of {@link NodeSpec}. */
export const nodeSpecSchema: Schema<NodeSpec> = record<NodeSpec>({
  ...annotationFields,
  role: oneOf(["worker", "manager"]),
  availability: oneOf(["active", "pause", "drain"]),
});

function hostRoutes(subnet: Schema<string>): Schema<readonly HostRoute[] | undefined> {
  return optional(
    list(record<HostRoute>({ subnet, device: shortText, isDirect: flag }), HOST_ROUTES_MAX),
  );
}

/**
 * Schema of {@link NodeDescription}. Its optional fields need no new state version: managers that
 * do not know them keep them unchanged.
 */
export const nodeDescriptionSchema: Schema<NodeDescription> = record<NodeDescription>({
  hostname: shortText,
  platform: record<NodeDescription["platform"]>({ os: shortText, architecture: shortText }),
  resources: record<NodeResources>({
    nanoCpus: amount,
    memoryBytes: amount,
    generic: optional(genericResources),
  }),
  engine: record<NodeDescription["engine"]>({
    version: shortText,
    labels,
    executors: longTexts,
    networks: optional(longTexts),
    wireGuardKey: optional(wireGuardKey),
    relay: optional(record<{ readonly port: number }>({ port: portNumber })),
    processLimits: optional(longTexts),
    features: optional(longTexts),
    volumes: optional(nodeVolumesSchema),
    plugins: optional(
      list(record<EnginePlugin>({ type: shortText, name: shortText }), LIST_ITEMS_MAX),
    ),
  }),
  address: shortText,
  version: optional(shortText),
  peerVersion: optional(integer(1)),
  runId: optional(shortText),
  dashboardPort: optional(integer(1, 65_535)),
  userPorts: optional(record({ api: optional(shortText), dashboard: optional(shortText) })),
  routePorts: optional(record<RoutePorts>({ http: portNumber, https: portNumber })),
  failingRoutes: optional(
    list(record({ host: shortText, path: shortText, status: integer() }), LIST_ITEMS_MAX),
  ),
  overlayMtu: optional(integer(1)),
  encryptionStage: optional(encryptionStageSchema),
  hostRoutes: hostRoutes(matching(/^\d{1,3}(\.\d{1,3}){3}\/\d{1,2}$/, "an IPv4 subnet")),
  ipv6HostRoutes: hostRoutes(
    matching(/^[0-9a-f]{1,4}:[0-9a-f:]{1,34}\/\d{1,3}$/, "an IPv6 subnet"),
  ),
  tls: optional(record<NodeTls>({ trustRoot: longText, issuer: optional(issuerSchema) })),
  isRestarting: optional(flag),
  hasLeases: optional(flag),
  conditions: optional(nodeConditionsSchema),
});

/** Schema of {@link Node}. */
export const nodeSchema: Schema<Node> = record<Node>({
  ...metaFields,
  kind: oneOf(["node"]),
  spec: nodeSpecSchema,
  description: optional(nodeDescriptionSchema),
  hostname: optional(shortText),
  status: record<NodeStatus>({
    state: oneOf(["unknown", "down", "ready", "disconnected"]),
    message: longText,
    address: shortText,
  }),
  manager: optional(
    record<ManagerMembership>({
      raftId: integer(1),
      address: shortText,
      stateVersion: optional(integer(1)),
    }),
  ),
  addresses: optional(list(networkAddressSchema, LIST_ITEMS_MAX)),
  attachments: optional(list(attachmentSchema, LIST_ITEMS_MAX)),
  certificate: optional(issuedCertificateSchema),
  outage: optional(nodeOutageSchema),
  returnedAtMs: optional(amount),
});
