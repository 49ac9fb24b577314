import type { DriverJson, GenericResourceJson, Optional, TextMap } from "./common.ts";

/** What a service runs, where, and how it is updated. */
export type ServiceSpecJson = { readonly TaskTemplate: TaskSpecJson } & Optional<{
  Name: string;
  Labels: TextMap;
  Mode: ServiceModeJson;
  UpdateConfig: UpdateConfigJson;
  RollbackConfig: UpdateConfigJson;
  EndpointSpec: EndpointSpecJson;
}>;

/** At most one field is set. Default: one replica. */
export type ServiceModeJson = Optional<{
  Replicated: Optional<{ Replicas: number }>;
  Global: Readonly<Record<string, never>>;
  ReplicatedJob: Optional<{ MaxConcurrent: number; TotalCompletions: number }>;
  GlobalJob: Readonly<Record<string, never>>;
}>;

/** How tasks are replaced in an update or a rollback. */
export type UpdateConfigJson = Optional<{
  Parallelism: number;
  Delay: number;
  FailureAction: "pause" | "continue" | "rollback";
  Monitor: number;
  MaxFailureRatio: number;
  Order: "stop-first" | "start-first";
}>;

/** How clients reach a service. */
export type EndpointSpecJson = Optional<{ Mode: "vip" | "dnsrr"; Ports: readonly PortJson[] }>;

/** A published port. */
export type PortJson = Optional<{
  Name: string;
  Protocol: "tcp" | "udp" | "sctp";
  TargetPort: number;
  PublishedPort: number;
  PublishMode: "ingress" | "host";
  /** Only in Waggle, in mode `host`: the one address of the node on which the port opens. */
  HostIP: string;
}>;

/** The part of a service's spec that each task has. */
export type TaskSpecJson = { readonly ContainerSpec: ContainerSpecJson } & Optional<{
  Resources: Optional<{
    Limits: Optional<{ NanoCPUs: number; MemoryBytes: number; Pids: number }>;
    Reservations: ResourcesJson;
  }>;
  RestartPolicy: Optional<{
    Condition: "none" | "on-failure" | "any";
    Delay: number;
    MaxAttempts: number;
    Window: number;
  }>;
  Placement: Optional<{
    Constraints: readonly string[];
    Preferences: readonly { readonly Spread: { readonly SpreadDescriptor: string } }[];
    MaxReplicas: number;
    Platforms: readonly Optional<{ Architecture: string; OS: string }>[];
  }>;
  /** In requests, `Target` may also be the name of a network. */
  Networks: readonly ({ readonly Target: string } & Optional<{
    Aliases: readonly string[];
    DriverOpts: TextMap;
  }>)[];
  LogDriver: DriverJson;
  /** A different number replaces all tasks. */
  ForceUpdate: number;
  Runtime: "container";
}>;

/** What a task reserves, or what a node has. */
export type ResourcesJson = Optional<{
  NanoCPUs: number;
  MemoryBytes: number;
  GenericResources: readonly GenericResourceJson[];
}>;

/** The container of a task. With the image `process`, the command runs as a plain process. */
export type ContainerSpecJson = { readonly Image: string } & Optional<{
  /**
   * Only in Waggle: the managers' copy of `Image`. A node runs the copy if it cannot pull the
   * image.
   */
  ImageCopy: { readonly Image: string; readonly Digest: string; readonly Architecture: string };
  Labels: TextMap;
  Command: readonly string[];
  Args: readonly string[];
  Hostname: string;
  Env: readonly string[];
  Dir: string;
  /**
   * Only in Waggle, for image `process`: the digest of a stored folder, which becomes the working
   * directory.
   */
  Bundle: string;
  User: string;
  Groups: readonly string[];
  Privileges: PrivilegesJson;
  Init: boolean;
  StopSignal: string;
  TTY: boolean;
  OpenStdin: boolean;
  ReadOnly: boolean;
  Mounts: readonly MountJson[];
  StopGracePeriod: number;
  Healthcheck: Optional<{
    Test: readonly string[];
    Interval: number;
    Timeout: number;
    StartPeriod: number;
    StartInterval: number;
    Retries: number;
  }>;
  Hosts: readonly string[];
  DNSConfig: Optional<Record<"Nameservers" | "Search" | "Options", readonly string[]>>;
  Secrets: readonly Readonly<{ SecretID: string; SecretName: string; File: FileTargetJson }>[];
  Configs: readonly Readonly<{ ConfigID: string; ConfigName: string; File: FileTargetJson }>[];
  Sysctls: TextMap;
  CapabilityAdd: readonly string[];
  CapabilityDrop: readonly string[];
  Ulimits: readonly Readonly<{ Name: string; Soft: number; Hard: number }>[];
  OomScoreAdj: number;
  /** Only in Waggle: all capabilities, and all devices of the node. */
  Privileged: boolean;
  /** Only in Waggle: the container sees all processes of the node. */
  HostPID: boolean;
  /**
   * Only in Waggle. By default a device has the same path in the container, and the permissions
   * `rwm`.
   */
  Devices: readonly ({ readonly PathOnHost: string } & Optional<
    Record<"PathInContainer" | "CgroupPermissions", string>
  >)[];
  Isolation: "default";
}>;

/** The file in which a task gets a secret or config. */
export type FileTargetJson = Optional<{ Name: string; UID: string; GID: string; Mode: number }>;

/** The security options of a container. */
export type PrivilegesJson = Optional<{
  SELinuxContext: Optional<
    { Disable: boolean } & Record<"User" | "Role" | "Type" | "Level", string>
  >;
  Seccomp: Optional<{ Mode: "default" | "unconfined" | "custom"; Profile: string }>;
  AppArmor: Optional<{ Mode: "default" | "disabled" }>;
  NoNewPrivileges: boolean;
}>;

/** A file system in a container. */
export type MountJson = Optional<{
  Type: "bind" | "volume" | "tmpfs" | "image" | "bundle";
  Source: string;
  Target: string;
  ReadOnly: boolean;
  BindOptions: Optional<{
    Propagation: string;
    NonRecursive: boolean;
    CreateMountpoint: boolean;
    ReadOnlyNonRecursive: boolean;
    ReadOnlyForceRecursive: boolean;
  }>;
  VolumeOptions: Optional<{
    NoCopy: boolean;
    Labels: TextMap;
    Subpath: string;
    DriverConfig: DriverJson;
  }>;
  TmpfsOptions: Optional<{
    SizeBytes: number;
    Mode: number;
    /** Such as `[["exec"], ["uid", "1000"]]`. */
    Options: readonly (readonly string[])[];
  }>;
}>;
