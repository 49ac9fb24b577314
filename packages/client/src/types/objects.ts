import type {
  AvailabilityJson,
  DriverJson,
  GenericResourceJson,
  MetaJson,
  Optional,
  TextMap,
  TlsInfoJson,
} from "./common.ts";
import type {
  EndpointSpecJson,
  PortJson,
  ResourcesJson,
  ServiceModeJson,
  ServiceSpecJson,
  TaskSpecJson,
} from "./service-spec.ts";

/** The spec of a service in responses. */
export type StoredServiceSpecJson = ServiceSpecJson &
  Readonly<{ Name: string; Labels: TextMap; Mode: ServiceModeJson }>;

/** The response of `GET /services/:id`. */
export interface ServiceJson extends MetaJson {
  readonly Spec: StoredServiceSpecJson;
  readonly PreviousSpec?: StoredServiceSpecJson | undefined;
  /** What a rollback restores, if that is not `PreviousSpec`. */
  readonly RollbackSpec?: StoredServiceSpecJson | undefined;
  readonly Endpoint: { readonly Spec: EndpointSpecJson } & Optional<{
    Ports: readonly PortJson[];
    VirtualIPs: readonly Readonly<{ NetworkID: string; Addr: string }>[];
  }>;
  readonly UpdateStatus?: UpdateStatusJson | undefined;
  /** Only in lists with `status=true`. */
  readonly ServiceStatus?:
    | Readonly<Record<"RunningTasks" | "DesiredTasks" | "CompletedTasks", number>>
    | undefined;
  readonly JobStatus?:
    | Readonly<{ JobIteration: { readonly Index: number }; LastExecution: string }>
    | undefined;
}

/** The last update of a service. A failed job is `paused`. */
export interface UpdateStatusJson {
  readonly State:
    | "updating"
    | "paused"
    | "completed"
    | `rollback_${"started" | "paused" | "completed"}`;
  readonly Message: string;
  readonly StartedAt?: string;
  readonly CompletedAt?: string | undefined;
}

/** The response of `GET /tasks/:id`. */
export interface TaskJson extends MetaJson {
  readonly Labels: TextMap;
  readonly Spec: TaskSpecJson;
  readonly ServiceID: string;
  /** The number of the replica, from 1. Tasks of global services have none. */
  readonly Slot?: number | undefined;
  /** Missing until the task is scheduled. */
  readonly NodeID?: string | undefined;
  readonly Status: Readonly<{ Timestamp: string; State: string }> &
    Optional<{
      Message: string;
      Err: string;
      /**
       * A machine-readable code for `Message` and `Err`, such as `non-zero-exit`: see `TaskReason`
       * of `@waggle/swarm-state`. Most tasks have none. Not part of Docker's API.
       */
      Reason: string;
      ContainerStatus: Readonly<{ ContainerID: string; PID: number; ExitCode: number }>;
      PortStatus: { readonly Ports?: readonly PortJson[] };
    }>;
  readonly DesiredState: string;
  readonly JobIteration?: { readonly Index: number } | undefined;
  readonly NetworksAttachments?:
    | readonly Readonly<{ Network: TaskNetworkJson; Addresses: readonly string[] }>[]
    | undefined;
  readonly GenericResources?: readonly GenericResourceJson[] | undefined;
  readonly Volumes: null;
}

/**
 * A task as its own node sees it. It has no spec, whose variables may be confidential. Not part of
 * Docker's API.
 */
export interface LocalTaskJson extends Pick<
  TaskJson,
  "ID" | "ServiceID" | "Slot" | "DesiredState" | "Status"
> {
  readonly ServiceName: string;
  readonly Image: string;
}

/** The user-defined settings of a node. */
export type NodeSpecJson = Readonly<{
  Role: "worker" | "manager";
  Availability: AvailabilityJson;
}> &
  Optional<{ Name: string; Labels: TextMap }>;

/** The response of `GET /nodes/:id`. */
export interface NodeJson extends MetaJson {
  readonly Spec: NodeSpecJson;
  /** Incomplete until the node has connected. */
  readonly Description: Optional<{
    Hostname: string;
    Platform: Readonly<{ Architecture: string; OS: string }>;
    Resources: ResourcesJson;
    Engine: Readonly<{
      EngineVersion: string;
      Labels: TextMap;
      Plugins: readonly Readonly<{ Type: string; Name: string }>[];
    }>;
    TLSInfo: TlsInfoJson;
    /**
     * The node's release of Waggle. Not part of Docker's API. It can be absent if the node or the
     * manager that responds has a release before 0.9.0.
     */
    WaggleVersion: string;
    /**
     * Not part of Docker's API. `Node` is the port for other nodes. `Routes` has those for HTTP and
     * HTTPS, if the node serves routes, and `Users` those that a manager has open for users.
     */
    WagglePorts: Readonly<{
      Node: number | undefined;
      Routes: Readonly<{ HTTP: number; HTTPS: number }> | undefined;
      Users: readonly number[];
    }>;
  }>;
  readonly Status: { readonly State: string } & Optional<{
    Message: string;
    Conditions: readonly Readonly<{
      Kind: string;
      Subject?: string | undefined;
      Message: string;
    }>[];
    Addr: string;
  }>;
  readonly ManagerStatus?:
    | (Readonly<{ Reachability: string; Addr: string }> &
        Optional<{ Leader: boolean; Learner: boolean }>)
    | undefined;
}

/** The spec of a secret or config. */
export type FileSpecJson = { readonly Name: string } & Optional<{
  Labels: TextMap;
  /** Base64. Responses never contain the data of a secret. */
  Data: string;
  Templating: { readonly Name: "golang" };
}>;

/** The response of `GET /secrets/:id` and `GET /configs/:id`. */
export interface FileJson extends MetaJson {
  readonly Spec: FileSpecJson;
}

/** A subnet of a network. */
export type SubnetJson = Optional<Record<"Subnet" | "IPRange" | "Gateway", string>>;

/** The request of `POST /networks/create`. Swarm networks have the driver `overlay`. */
export type NetworkSpecJson = { readonly Name: string } & Optional<{
  Driver: string;
  Labels: TextMap;
  Options: TextMap;
  Internal: boolean;
  Attachable: boolean;
  Ingress: boolean;
  EnableIPv6: boolean;
  IPAM: Optional<{ Driver: "default"; Config: readonly SubnetJson[] }>;
}>;

/** The response of `GET /networks/:id`. */
export interface NetworkJson extends Readonly<
  Record<
    "EnableIPv4" | "EnableIPv6" | "Internal" | "Attachable" | "Ingress" | "ConfigOnly",
    boolean
  >
> {
  readonly Name: string;
  readonly Id: string;
  readonly Created: string;
  /** `local` for the networks of the node's Docker Engine. */
  readonly Scope: string;
  readonly Driver: string;
  readonly IPAM: Readonly<{
    Driver: string;
    Options: TextMap | null;
    Config: readonly SubnetJson[] | null;
  }>;
  readonly ConfigFrom: { readonly Network: string };
  readonly Options: TextMap;
  readonly Labels: TextMap;
  /** The containers of this node, by id. `null` in lists. */
  readonly Containers: Readonly<Record<string, NetworkMemberJson>> | null;
  readonly Peers?: readonly Readonly<{ Name: string; IP: string }>[];
  /** By name. Only with `verbose=true`. */
  readonly Services?: Readonly<
    Record<
      string,
      Readonly<{
        VIP: string;
        Ports: readonly string[];
        Tasks: readonly Readonly<Record<"Name" | "EndpointID" | "EndpointIP", string>>[];
      }>
    >
  >;
}

/** A container in a network. */
export type NetworkMemberJson = Readonly<
  Record<"Name" | "EndpointID" | "MacAddress" | "IPv4Address" | "IPv6Address", string>
>;

/** A network in the format that tasks contain. */
export interface TaskNetworkJson extends MetaJson {
  readonly Spec: Readonly<{ Name: string; Labels: TextMap; [field: string]: unknown }>;
  readonly DriverState: DriverJson;
  readonly IPAMOptions: Readonly<{
    Driver: DriverJson;
    Configs: readonly Optional<Record<"Subnet" | "Range" | "Gateway", string>>[];
  }>;
}

/** A line of `GET /events`. */
export interface EventJson {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: Readonly<{ ID: string; Attributes?: TextMap | null }>;
  readonly scope: "swarm" | "local";
  /** Unix seconds. */
  readonly time: number;
  /** Unix nanoseconds. `JSON.parse` rounds them. */
  readonly timeNano: number;
}

/** The request of `POST /containers/:id/exec`. */
export type ExecConfigJson = { readonly Cmd: readonly string[] } & Optional<{
  Env: readonly string[];
  User: string;
  WorkingDir: string;
  Tty: boolean;
  ConsoleSize: readonly [rows: number, columns: number];
  AttachStdin: boolean;
  AttachStdout: boolean;
  AttachStderr: boolean;
  Privileged: boolean;
}>;

/** The response of `GET /exec/:id/json`. */
export interface ExecJson extends Readonly<
  Record<"Running" | "OpenStdin" | "OpenStdout" | "OpenStderr", boolean>
> {
  readonly ID: string;
  readonly ContainerID: string;
  readonly ExitCode: number | null;
  readonly ProcessConfig: Readonly<Record<string, unknown>>;
}
