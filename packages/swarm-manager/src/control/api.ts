import type {
  AttachedContainer,
  Attachment,
  Cluster,
  ClusterSpec,
  Config,
  FileContent,
  Network,
  NetworkSpec,
  Node,
  NodeSpec,
  Secret,
  Service,
  ServiceSpec,
  Task,
} from "@waggle/swarm-state";
import type { RootRequest } from "../authority/root-rotation.ts";

/** A node with its current role in the Raft group, which is not part of the stored state. */
export interface NodeView {
  readonly node: Node;
  /** Present on managers. */
  readonly manager: ManagerView | undefined;
}

/** A manager as the Raft group sees it now. */
export interface ManagerView {
  readonly leader: boolean;
  /** Whether it receives the log but does not count in the quorum yet. */
  readonly learner: boolean;
  readonly reachability: "unknown" | "unreachable" | "reachable";
  readonly address: string;
  /** The last index of the log at which all managers had the same state hash. */
  readonly agreedIndex?: number | undefined;
  /**
   * Present on all managers while their states differ. `nodeIds` has those that differ from the
   * majority or, without one, all that were compared.
   */
  readonly stateDifference?:
    | { readonly index: number; readonly nodeIds: readonly string[]; readonly hasMajority: boolean }
    | undefined;
}

/** A service with the number of its tasks. */
export interface ServiceView {
  readonly service: Service;
  readonly runningTasks: number;
  /** How many tasks should run; in a replicated job, how many may run at the same time. */
  readonly desiredTasks: number;
  /** Replicas that have completed in the current run of a job, or in a one-time setup service. */
  readonly completedTasks: number;
  /**
   * Present if the run of a job is over although not all replicas have completed: one of the tasks
   * that failed.
   */
  readonly failedTask?: Task | undefined;
}

/** Tasks that move to other nodes, so that services are spread evenly. */
export interface Rebalance {
  readonly moves: readonly {
    readonly serviceId: string;
    readonly taskId: string;
    readonly slot: number;
    readonly fromNodeId: string;
    /**
     * Where the new task would run by the current state. The scheduler decides when it creates the
     * task.
     */
    readonly toNodeId: string;
    readonly reason: string;
  }[];
  /** Services whose tasks cannot move now, with the reason. */
  readonly skipped: readonly { readonly serviceId: string; readonly reason: string }[];
  /** False if there are more moves than one call returns. */
  readonly isComplete: boolean;
}

/**
 * A part of a list, sorted by id. To get the next page, pass the last id as `after`. A page with
 * fewer than `limit` objects is the last one. Each page shows the state at the time of its call.
 */
export interface Page {
  /** Only objects with a greater id. Default: from the start. */
  readonly after?: string | undefined;
  /** Most objects to return; at least 1. Default: all. */
  readonly limit?: number | undefined;
}

/**
 * Filters of a list. An object must match all of them. The time for the list depends on the
 * matches, not on all objects.
 */
export interface ObjectSelection extends Page {
  /** Only objects whose id starts with one of these. Default: all. */
  readonly idPrefixes?: readonly string[] | undefined;
  /** Only objects whose name starts with one of these. Case matters. Default: all. */
  readonly namePrefixes?: readonly string[] | undefined;
  /** Only objects with all of these labels: `NAME` for any value, or `NAME=VALUE`. Default: all. */
  readonly labels?: readonly string[] | undefined;
}

/** Filters of `listNodes`. The name of a node is its host name. */
export interface NodeSelection extends ObjectSelection {
  /** Only nodes with one of these desired roles. Default: all. */
  readonly roles?: readonly NodeSpec["role"][] | undefined;
  /** As `labels`, for the labels of the node's Engine. */
  readonly engineLabels?: readonly string[] | undefined;
  /** Only nodes with an address in this network. Default: all. */
  readonly networkId?: string | undefined;
}

/** Filters of `listServices`. */
export interface ServiceSelection extends ObjectSelection {
  /** Only services with one of these modes. Default: all. */
  readonly modes?: readonly ServiceSpec["mode"]["type"][] | undefined;
}

/** Filters of `listNetworks`. With a text of fewer than three characters, all networks are read. */
export interface NetworkSelection extends ObjectSelection {
  /** Only networks whose id contains one of these. Default: all. */
  readonly idParts?: readonly string[] | undefined;
  /** Only networks whose name contains one of these. Default: all. */
  readonly nameParts?: readonly string[] | undefined;
}

/**
 * Filters of `listTasks`. The name of a task is its `taskName`, and its labels are those in
 * `Task.service`.
 */
export interface TaskSelection extends ObjectSelection {
  /** Only tasks with one of these values of `shownDesiredState`. Default: all. */
  readonly desiredStates?: readonly string[] | undefined;
  /** Only tasks with an address in this network. Default: all. */
  readonly networkId?: string | undefined;
  /** Only tasks of these services. Default: all. */
  readonly serviceIds?: readonly string[];
  /** Only tasks on these nodes. Default: all. */
  readonly nodeIds?: readonly string[];
  /**
   * `true`: only tasks that match the current spec of their service. `false`: only the others,
   * including tasks of removed services. Default: both.
   */
  readonly upToDate?: boolean;
}

/** An id, name or id prefix that a user entered, and the kind of object to look up. */
export interface ObjectName {
  readonly kind: "service" | "node" | "task" | "network" | "secret" | "config";
  readonly text: string;
}

/** A node's request for an address for one of its containers. */
export interface AttachmentRequest {
  readonly nodeId: string;
  /** A new id of 25 characters `[0-9a-z]`. A second request with it returns the same attachment. */
  readonly id: string;
  /** Id or name of the network, or the start of its id. */
  readonly network: string;
  /** Default: any free address. */
  readonly address?: string | undefined;
  readonly aliases: readonly string[];
}

/** Options of a read. */
export interface ReadOptions {
  /**
   * A version that the caller has read before. A manager that has applied it responds without
   * contacting the other managers. The response is at least as new as this version, but may be
   * outdated. That is enough to prepare an update of this version: the leader refuses it if the
   * spec has changed. Default: the read is linearizable.
   */
  readonly seenVersion?: number | undefined;
}

/** Reads of the objects that SwarmKit has too. */
export interface CoreReads {
  /**
   * Ids of the objects that a user may mean: the one with this id, else those with this name, else
   * those whose id starts with the text. Does not read other objects.
   */
  findIds(name: ObjectName): Promise<readonly string[]>;
  /** Returns the swarm without its private `keys`. */
  getCluster(): Promise<Cluster>;
  listNodes(selection?: NodeSelection): Promise<readonly NodeView[]>;
  /** The number of all nodes, and of those in the Raft group. Does not read them. */
  countNodes(): Promise<{ readonly nodes: number; readonly managers: number }>;
  /**
   * Returns a node. Accepts only a full id, as the other `get` methods do. `findIds` finds it by a
   * name.
   */
  getNode(id: string, options?: ReadOptions): Promise<NodeView>;
  listServices(selection?: ServiceSelection): Promise<readonly ServiceView[]>;
  getService(id: string, options?: ReadOptions): Promise<ServiceView>;
  /** Warnings about what will not work for the service, because nodes have no overlay networks. */
  getServiceWarnings(id: string): Promise<readonly string[]>;
  listTasks(selection?: TaskSelection): Promise<readonly Task[]>;
  getTask(id: string): Promise<Task>;
  listNetworks(selection?: NetworkSelection): Promise<readonly Network[]>;
  getNetwork(id: string): Promise<Network>;
  /** Warnings about a network, e.g. that the subnet overlaps a route of a node. */
  getNetworkWarnings(id: string): Promise<readonly string[]>;
  /** Secrets are returned without their data. */
  listSecrets(selection?: ObjectSelection): Promise<readonly Secret[]>;
  getSecret(id: string): Promise<Secret>;
  listConfigs(selection?: ObjectSelection): Promise<readonly Config[]>;
  getConfig(id: string): Promise<Config>;
}

/** Writes of the objects that SwarmKit has too. */
export interface CoreWrites {
  updateCluster(request: {
    readonly version: number;
    readonly spec: ClusterSpec;
    readonly rotate: {
      readonly workerToken: boolean;
      readonly managerToken: boolean;
      readonly unlockKey?: boolean | undefined;
      /** Replaces the root certificate. A changed `spec.forceRotate` does so too. */
      readonly root?: RootRequest | undefined;
    };
  }): Promise<Cluster>;
  /**
   * Deletes the shared secret of 0.0.0, and replaces the join tokens. Cannot be undone.
   * Fails while a node has no certificate, unless `force` is set.
   */
  finishClusterUpgrade(request: { readonly force: boolean }): Promise<void>;

  updateNode(request: {
    readonly id: string;
    readonly version: number;
    readonly spec: NodeSpec;
  }): Promise<Node>;
  /**
   * Removes a node. Fails if the node is not down or has pinned volumes, unless `force` is set. A
   * manager must be demoted first.
   */
  removeNode(request: { readonly id: string; readonly force: boolean }): Promise<void>;

  createService(request: { readonly spec: ServiceSpec }): Promise<Service>;
  /**
   * Updates a service, and replaces its tasks as the update settings say. A changed task spec
   * starts a new run of a job without a schedule. With `rollback`, restores the previous spec with
   * the rollback settings, and ignores `spec`.
   */
  updateService(request: {
    readonly id: string;
    readonly version: number;
    readonly spec: ServiceSpec;
    readonly rollback?: boolean | undefined;
  }): Promise<Service>;
  removeService(request: { readonly id: string }): Promise<void>;
  /**
   * Spreads the tasks of a replicated service evenly again, for example after a node was added.
   * Moves at most 200 tasks, like an update and with its settings. With `dryRun`, returns what
   * would move and changes nothing; only then can `serviceIds` contain several services, or none
   * for all.
   */
  rebalanceService(request: {
    readonly serviceIds: readonly string[];
    readonly dryRun: boolean;
  }): Promise<Rebalance>;

  createNetwork(request: { readonly spec: NetworkSpec }): Promise<Network>;
  /**
   * Removes a network. Fails while a service, a running task or an attached container uses the
   * network.
   */
  removeNetwork(request: { readonly id: string }): Promise<void>;

  /**
   * Gives a container of a node an address in an attachable network. Returns `null` if there is no
   * such network.
   */
  createAttachment(request: AttachmentRequest): Promise<Attachment | null>;
  /** Stores which container has the address. Does nothing for an unknown attachment. */
  updateAttachment(request: {
    readonly nodeId: string;
    readonly id: string;
    readonly container: AttachedContainer;
  }): Promise<void>;
  /** Frees the address. Does nothing for an unknown attachment. */
  removeAttachment(request: { readonly nodeId: string; readonly id: string }): Promise<void>;

  createSecret(request: { readonly spec: FileContent }): Promise<Secret>;
  /** Updates a secret. Only labels can change. `data` may be left empty. */
  updateSecret(request: {
    readonly id: string;
    readonly version: number;
    readonly spec: FileContent;
  }): Promise<Secret>;
  /** Removes a secret. Fails while a service uses the secret. */
  removeSecret(request: { readonly id: string }): Promise<void>;

  createConfig(request: { readonly spec: FileContent }): Promise<Config>;
  /** Updates a config. Only labels can change. `data` may be left empty. */
  updateConfig(request: {
    readonly id: string;
    readonly version: number;
    readonly spec: FileContent;
  }): Promise<Config>;
  /** Removes a config. Fails while a service uses the config. */
  removeConfig(request: { readonly id: string }): Promise<void>;
}
