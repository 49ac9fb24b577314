import type { AttachedContainer, Attachment, NetworkAddress } from "@waggle/swarm-state";
import type { TaskNetwork } from "../../task-networks.ts";

/** The requested settings of a container in one network. */
export interface WantedEndpoint {
  /** Id or name of the network. */
  readonly network: string;
  /** Default: any free address. */
  readonly address?: string | undefined;
  readonly aliases: readonly string[];
  /** The DNS settings of a new container. Absent if it exists already. */
  readonly dns?: Readonly<Record<"servers" | "search" | "options", readonly string[]>> | undefined;
}

/** The attachments of this node in the swarm's state. All calls can be repeated. */
export interface AttachmentStore {
  list(): Promise<readonly Attachment[]>;
  /** Returns `null` if the swarm has no such network. */
  create(id: string, wanted: WantedEndpoint): Promise<Attachment | null>;
  update(id: string, container: AttachedContainer): Promise<void>;
  remove(id: string): Promise<void>;
}

/** What {@link ContainerAttachments} need. */
export interface AttachmentOptions {
  readonly store: AttachmentStore;
  /** Resolves when the network of a new attachment exists on this host. */
  readonly join: (attachment: Attachment) => Promise<TaskNetwork>;
  /**
   * The network of a container's address, or `undefined` if this host does not have it now. Without
   * it, networks that a user removes from the Engine are not restored.
   */
  readonly networkAt?: ((address: NetworkAddress) => Promise<TaskNetwork | undefined>) | undefined;
  /** This node's address in a network, if it has one. */
  readonly gatewayOf: (networkId: string) => string | undefined;
  /** Called when a running container was connected to the bridge of a network. */
  readonly started: (networkId: string) => Promise<void>;
  /**
   * Sets the upstream DNS servers for the container at this address. An empty list selects the
   * node's own upstream servers.
   */
  readonly useResolvers?:
    | ((address: NetworkAddress, servers: readonly string[]) => Promise<void>)
    | undefined;
  /** Returns a new id of 25 characters `[0-9a-z]`. */
  readonly newId: () => string;
}

/** An address that is ready for a container. */
export interface PreparedEndpoint {
  /** Name of the network in the Docker Engine. */
  readonly engineNetwork: string;
  /** Fields for the container's `EndpointSettings`. */
  readonly settings: object;
  readonly dnsServers: readonly string[];
  /** Search domains for a new container, instead of its own. */
  readonly dnsSearch?: readonly string[] | undefined;
  /** Further labels for a new container. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /**
   * Call it when the Engine has responded. Frees the address if no container has it. Never rejects.
   */
  finish(): Promise<void>;
}

/**
 * Connects containers that are not tasks to the swarm's networks. A container keeps its address
 * until it is removed.
 */
export interface ContainerAttachments {
  /**
   * Returns `undefined` if the swarm has no such network.
   * @throws the errors of the store and of the Engine.
   */
  prepare(wanted: WantedEndpoint): Promise<PreparedEndpoint | undefined>;
  /**
   * Brings the store up to date with the Engine's containers: now, after each later change, and
   * every 30 s. Never rejects: a failure is retried in the background.
   */
  synchronise(): Promise<void>;
  /**
   * Restores the networks of stopped containers after `docker network prune`. It needs no manager.
   * Never rejects.
   */
  repair(): Promise<void>;
  /**
   * Disconnects all containers that are not tasks from the swarm's networks. For a node that is no
   * longer a member.
   */
  disconnectAll(): Promise<void>;
  close(): Promise<void>;
}
