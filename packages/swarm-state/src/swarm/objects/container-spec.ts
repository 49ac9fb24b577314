import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, integer, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { amount, count, labels, longText, longTexts, objectId, shortText } from "./fields.ts";
import type { Labels } from "./fields.ts";
import { type Mount, mountSchema } from "./mount.ts";

/** How the Engine checks that a container works. */
export interface HealthCheck {
  /**
   * `["CMD", "program", "arg"]`, `["CMD-SHELL", "line"]`, or `["NONE"]` to disable the image's
   * health check.
   */
  readonly test: readonly string[];
  /** Durations: 0 means the Engine's default. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly startPeriodMs: number;
  readonly startIntervalMs: number;
  /** 0 means the Engine's default. */
  readonly retries: number;
}

/** The file in the container through which a task reads a secret or config. */
export interface FileTarget {
  /** An absolute path, or a name below `/run/secrets` (secrets) or `/` (configs). */
  readonly name: string;
  readonly uid: string;
  readonly gid: string;
  /** Permission bits, e.g. 0o444. */
  readonly mode: number;
}

/** A secret or config that a container uses. */
export interface FileReference {
  readonly id: string;
  readonly name: string;
  readonly file: FileTarget;
}

/** A ulimit. */
export interface ResourceLimit {
  /** e.g. `nofile`. */
  readonly name: string;
  /** -1 means unlimited. */
  readonly soft: number;
  readonly hard: number;
}

/** A device of the node that a container may use. */
export interface Device {
  /** Its path on the node. */
  readonly source: string;
  /** Its path in the container. Empty: the same. */
  readonly target: string;
  /** Some of the letters `r`, `w` and `m` (mknod). Empty: all. */
  readonly permissions: string;
}

/** Changes to the Engine's default security settings of a container. */
export interface Privileges {
  readonly noNewPrivileges?: boolean | undefined;
  readonly seccomp?:
    | { readonly mode: "default" | "unconfined" | "custom"; readonly profile: string }
    | undefined;
  readonly appArmor?: "default" | "disabled" | undefined;
  readonly seLinux?:
    | {
        readonly disable: boolean;
        readonly user: string;
        readonly role: string;
        readonly type: string;
        readonly level: string;
      }
    | undefined;
}

/**
 * An explicitly chosen SIGTERM, which overrides the image's stop signal. Stored specs use `SIGTERM`
 * as their default, so an explicit choice needs another spelling. Engines and all releases ignore
 * the case of signal names.
 */
export const EXPLICIT_SIGTERM = "SIGterm";

/** The managers' copy of an image whose registry needs a login. */
export interface ImageCopy {
  /** The original image. The copy applies only while the spec names this image. */
  readonly image: string;
  /** The digest of the artifact that holds the copy. */
  readonly digest: string;
  /** Such as `amd64`. */
  readonly architecture: string;
}

/** The container of a task. With the image name `process`, the command runs on the node itself. */
export interface ContainerSpec {
  readonly image: string;
  readonly labels: Labels;
  /** Replaces the image's entrypoint (Docker's `Command`). */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly hostname: string;
  /** `KEY=value`. */
  readonly env: readonly string[];
  readonly dir: string;
  /**
   * The digest of a folder in the managers' image store: the working directory of a process. A
   * relative `dir` is inside it.
   */
  readonly bundle?: string | undefined;
  readonly user: string;
  /**
   * For a process without `user`: the service whose unprivileged user it runs as, on a node that
   * runs as root. The control API sets this field. Absent: the node's user, or `nobody` with a
   * bundle.
   */
  readonly ownUser?: string | undefined;
  /**
   * Empty, or the default `SIGTERM`: the image's signal, or else SIGTERM. The spelling `SIGterm`
   * overrides the image's signal.
   */
  readonly stopSignal: string;
  /** Time between the stop signal and SIGKILL. Default 10 000. */
  readonly stopGracePeriodMs: number;
  readonly tty: boolean;
  readonly init: boolean | undefined;
  readonly readOnly: boolean;
  /** Additional groups of the user. */
  readonly groups?: readonly string[] | undefined;
  readonly openStdin?: boolean | undefined;
  /** A network of the Engine instead of the default one. `host` is the node's own network. */
  readonly engineNetwork?: "host" | "bridge" | "none" | undefined;
  readonly mounts?: readonly Mount[] | undefined;
  /** Absent: the image's health check. */
  readonly healthCheck?: HealthCheck | undefined;
  /** Lines for `/etc/hosts`: address, space, names. */
  readonly hosts?: readonly string[] | undefined;
  readonly dns?:
    | {
        readonly servers?: readonly string[] | undefined;
        readonly search?: readonly string[] | undefined;
        readonly options?: readonly string[] | undefined;
      }
    | undefined;
  readonly secrets?: readonly FileReference[] | undefined;
  readonly configs?: readonly FileReference[] | undefined;
  readonly sysctls?: Labels | undefined;
  readonly capabilityAdd?: readonly string[] | undefined;
  readonly capabilityDrop?: readonly string[] | undefined;
  readonly ulimits?: readonly ResourceLimit[] | undefined;
  readonly oomScoreAdjust?: number | undefined;
  readonly privileges?: Privileges | undefined;
  /** The container has all capabilities and all devices of its node. */
  readonly privileged?: boolean | undefined;
  /** The container sees all processes of its node. */
  readonly hostPid?: boolean | undefined;
  readonly devices?: readonly Device[] | undefined;
  /**
   * Credentials for the image's registry, in the format of Docker's `X-Registry-Auth` header. Never
   * included in API responses.
   */
  readonly registryAuth?: string | undefined;
  /** A node runs this copy if it cannot pull the image. A change of the field replaces no task. */
  readonly imageCopy?: ImageCopy | undefined;
  /**
   * The values of `env`, `hostname` and `mounts` that are evaluated as Go's templates. In all
   * others only placeholders are replaced, as in all data from before 0.2.0. The control API sets
   * this field.
   */
  readonly templates?: readonly string[] | undefined;
}

const fileReferences = list(
  record<FileReference>({
    id: objectId,
    name: shortText,
    file: record<FileTarget>({ name: longText, uid: shortText, gid: shortText, mode: count }),
  }),
  LIST_ITEMS_MAX,
);

const privilegesSchema = record<Privileges>({
  noNewPrivileges: optional(flag),
  seccomp: optional(
    record<NonNullable<Privileges["seccomp"]>>({
      mode: oneOf(["default", "unconfined", "custom"]),
      profile: longText,
    }),
  ),
  appArmor: optional(oneOf(["default", "disabled"])),
  seLinux: optional(
    record<NonNullable<Privileges["seLinux"]>>({
      disable: flag,
      user: shortText,
      role: shortText,
      type: shortText,
      level: shortText,
    }),
  ),
});

export const containerSpecSchema: Schema<ContainerSpec> = record<ContainerSpec>({
  image: shortText,
  labels,
  command: longTexts,
  args: longTexts,
  hostname: shortText,
  env: longTexts,
  dir: longText,
  bundle: optional(shortText),
  user: shortText,
  ownUser: optional(shortText, { since: 22 }),
  stopSignal: shortText,
  stopGracePeriodMs: amount,
  tty: flag,
  init: optional(flag),
  readOnly: flag,
  groups: optional(longTexts),
  openStdin: optional(flag),
  engineNetwork: optional(oneOf(["host", "bridge", "none"])),
  mounts: optional(list(mountSchema, LIST_ITEMS_MAX)),
  healthCheck: optional(
    record<HealthCheck>({
      test: longTexts,
      intervalMs: amount,
      timeoutMs: amount,
      startPeriodMs: amount,
      startIntervalMs: amount,
      retries: count,
    }),
  ),
  hosts: optional(longTexts),
  dns: optional(
    record<NonNullable<ContainerSpec["dns"]>>({
      servers: optional(longTexts),
      search: optional(longTexts),
      options: optional(longTexts),
    }),
  ),
  secrets: optional(fileReferences),
  configs: optional(fileReferences),
  sysctls: optional(labels),
  capabilityAdd: optional(longTexts),
  capabilityDrop: optional(longTexts),
  ulimits: optional(
    list(
      record<ResourceLimit>({ name: shortText, soft: integer(-1), hard: integer(-1) }),
      LIST_ITEMS_MAX,
    ),
  ),
  oomScoreAdjust: optional(integer(-1000, 1000)),
  privileges: optional(privilegesSchema),
  privileged: optional(flag),
  hostPid: optional(flag),
  devices: optional(
    list(
      record<Device>({ source: longText, target: longText, permissions: shortText }),
      LIST_ITEMS_MAX,
    ),
  ),
  registryAuth: optional(longText),
  imageCopy: optional(
    record<ImageCopy>({ image: longText, digest: shortText, architecture: shortText }),
  ),
  templates: optional(longTexts),
});
