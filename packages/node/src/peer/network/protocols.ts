/**
 * What a certificate proves.
 *
 * - `manager`, `worker`: a valid certificate of this swarm. A revoked certificate of a manager
 *   counts as a worker's.
 * - `outdated`: a certificate of this swarm that has expired, or whose root was replaced.
 * - `stranger`: no certificate, or any other.
 */
export type PeerKind = "manager" | "worker" | "outdated" | "stranger";

/** Who may use a protocol. */
export interface ProtocolRule {
  readonly name: string;
  readonly dialers: readonly PeerKind[];
  readonly listeners: readonly PeerKind[];
  /** Whether its dials need not wait behind those of thousands of agents. */
  readonly isUrgent?: boolean;
}

const MANAGERS = ["manager"] as const;
const MEMBERS = ["manager", "worker"] as const;
const BETWEEN_MANAGERS = { dialers: MANAGERS, listeners: MANAGERS, isUrgent: true } as const;
const FROM_MANAGERS = { dialers: MANAGERS, listeners: MEMBERS } as const;
const TO_MANAGERS = { dialers: [...MEMBERS, "outdated"], listeners: MANAGERS } as const;

/** The protocols between nodes, and who may use them. */
export const PROTOCOLS = {
  /**
   * Peers are not checked against the state: a manager that was offline may not know the current
   * leader yet.
   */
  raft: { name: "raft/1", ...BETWEEN_MANAGERS },
  raftSnapshot: { name: "raft-snapshot/1", ...BETWEEN_MANAGERS },
  /** The dialer must be a manager in the state too. */
  managerCalls: { name: "manager/1", ...BETWEEN_MANAGERS },
  /**
   * The state must have the dialer's key. An outdated one learns only whether its node was removed.
   */
  session: { name: "session/1", ...TO_MANAGERS },
  /** The state must have the dialer's key. */
  renew: { name: "renew/1", ...TO_MANAGERS },
  /** The state must have the dialer's key. A node can change only its own attachments. */
  attach: { name: "attach/1", dialers: MEMBERS, listeners: MANAGERS },
  /**
   * Images and bundles. The state must have a worker's key, and a task of it that needs the blob.
   */
  blobs: { name: "blobs/1", dialers: MEMBERS, listeners: MANAGERS },
  /** Tells a worker where to get a blob. The conditions are those of `blobs`. */
  blobTracker: { name: "blob-tracker/1", dialers: MEMBERS, listeners: MANAGERS },
  /** Images and bundles between workers. The dialer must have a ticket from the tracker. */
  sharedBlobs: { name: "shared-blobs/1", dialers: MEMBERS, listeners: MEMBERS },
  /** Both sides must prove a gossip key too, because workers cannot look up removed nodes. */
  gossip: { name: "gossip/1", dialers: MEMBERS, listeners: MEMBERS },
  /** Which process holds the identity of a node. A worker can ask a manager only about itself. */
  holder: { name: "holder/1", dialers: MEMBERS, listeners: MEMBERS },
  logs: { name: "logs/1", ...FROM_MANAGERS },
  /** Searches in all logs of a node, and the deletion of those that it has kept. */
  logSearch: { name: "log-search/1", ...FROM_MANAGERS },
  /** Exec and file copies. */
  taskAccess: { name: "task-access/1", ...FROM_MANAGERS },
  /** The streams of one-off commands, in the format of `task-access/1`. */
  oneOff: { name: "one-off/1", ...FROM_MANAGERS },
  /** TCP connections to tasks. */
  portForward: { name: "port-forward/1", ...FROM_MANAGERS },
  /** Copies of volumes through the Docker Engine. */
  volumes: { name: "volumes/1", ...FROM_MANAGERS },
  /** Copies of the files of volumes, with all their attributes. */
  volumeFiles: { name: "volume-files/1", ...FROM_MANAGERS },
  /** Incremental copies of volumes. */
  volumeCopies: { name: "volume-copies/1", ...FROM_MANAGERS },
  /** Lets one node fetch an incremental copy from another. */
  volumeOffers: { name: "volume-offers/1", ...FROM_MANAGERS },
  /** Such a copy. A manager must have had the listener offer it to the dialer. */
  volumeChanges: { name: "volume-changes/1", dialers: MEMBERS, listeners: MEMBERS },
  /** Recovery points of volume copies. */
  volumePoints: { name: "volume-points/1", ...FROM_MANAGERS },
  /** The leader grants and revokes the leases of volumes. */
  volumeLeases: { name: "volume-leases/1", ...FROM_MANAGERS },
  /** The node of a standby copy renews a lease, only for the node that holds it. */
  leaseRenewal: { name: "lease-renewal/1", dialers: MEMBERS, listeners: MEMBERS },
  /** Sizes of volumes and paths, and the removal of volumes. */
  data: { name: "data/1", ...FROM_MANAGERS },
  /** CPU and memory of tasks, and requests of routes. */
  usage: { name: "usage/1", ...FROM_MANAGERS },
  /** The probes of `doctor network`. */
  doctor: { name: "doctor/1", ...FROM_MANAGERS },
  /** Counts probes of an overlay path. The dialer must share the network with the listener. */
  paths: { name: "paths/1", dialers: MEMBERS, listeners: MEMBERS },
  /** Both sides must prove the join token. */
  join: { name: "join/1", dialers: ["stranger"], listeners: MANAGERS },
} as const satisfies Record<string, ProtocolRule>;

export type ProtocolName = (typeof PROTOCOLS)[keyof typeof PROTOCOLS]["name"];

const RULES = new Map<string, ProtocolRule>(
  Object.values(PROTOCOLS).map((rule) => [rule.name, rule]),
);

/** `undefined` for an unknown protocol. */
export function ruleOf(protocol: string): ProtocolRule | undefined {
  return RULES.get(protocol);
}
