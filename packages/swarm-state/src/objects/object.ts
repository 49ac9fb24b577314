import type { Schema } from "../schema/schema.ts";
import { artifactSchema } from "./artifact.ts";
import type { Artifact } from "./artifact.ts";
import { certificateSchema } from "./certificate.ts";
import type { Certificate } from "./certificate.ts";
import { clusterSchema } from "./cluster.ts";
import type { Cluster } from "./cluster.ts";
import { configSchema, secretSchema } from "./file-content.ts";
import type { Config, Secret } from "./file-content.ts";
import { issuersSchema } from "./issuers.ts";
import type { Issuers } from "./issuers.ts";
import { networkSchema } from "./network.ts";
import type { Network } from "./network.ts";
import { nodeSchema } from "./node.ts";
import type { Node } from "./node.ts";
import { revisionSchema } from "./revision.ts";
import type { Revision } from "./revision.ts";
import { serviceSchema } from "./service.ts";
import type { Service } from "./service.ts";
import { stackSchema } from "./stack.ts";
import type { Stack } from "./stack.ts";
import { taskSchema } from "./task.ts";
import type { Task } from "./task.ts";
import { userSchema } from "./user.ts";
import type { User } from "./user.ts";
import { volumeSchema } from "./volume.ts";
import type { Volume } from "./volume.ts";

/** Any object of a swarm's state; `kind` says which. */
export type SwarmObject =
  | Cluster
  | Node
  | Service
  | Task
  | Network
  | Secret
  | Config
  | Certificate
  | Issuers
  | Artifact
  | Stack
  | Revision
  | User
  | Volume;
/** The kinds of objects. */
export type ObjectKind = SwarmObject["kind"];
/** The type of the objects of kind `K`. */
export type ObjectOf<K extends ObjectKind> = Extract<SwarmObject, { readonly kind: K }>;

/** An object without the fields that the store sets: versions and times. */
export type ObjectDraft<T extends SwarmObject> = T extends SwarmObject
  ? Omit<T, "version" | "specIndex" | "createdAtMs" | "updatedAtMs">
  : never;

interface KindDefinition<K extends ObjectKind> {
  readonly schema: Schema<ObjectOf<K>>;
  /** The state version that added the kind. */
  readonly since: number;
  /** Whether names are unique within the kind. */
  readonly uniqueName: boolean;
}

/** The properties of each kind, in the order in which snapshots contain them. */
export const KINDS: { readonly [K in ObjectKind]: KindDefinition<K> } = {
  cluster: { schema: clusterSchema, since: 1, uniqueName: true },
  node: { schema: nodeSchema, since: 1, uniqueName: false },
  service: { schema: serviceSchema, since: 1, uniqueName: true },
  task: { schema: taskSchema, since: 1, uniqueName: false },
  network: { schema: networkSchema, since: 2, uniqueName: true },
  secret: { schema: secretSchema, since: 2, uniqueName: true },
  config: { schema: configSchema, since: 2, uniqueName: true },
  stack: { schema: stackSchema, since: 8, uniqueName: true },
  revision: { schema: revisionSchema, since: 8, uniqueName: false },
  artifact: { schema: artifactSchema, since: 8, uniqueName: false },
  volume: { schema: volumeSchema, since: 8, uniqueName: false },
  certificate: { schema: certificateSchema, since: 9, uniqueName: true },
  issuers: { schema: issuersSchema, since: 9, uniqueName: false },
  user: { schema: userSchema, since: 9, uniqueName: true },
};

export const OBJECT_KINDS: readonly ObjectKind[] = Object.keys(KINDS) as ObjectKind[];

/** Whether this release knows the kind. */
export function isObjectKind(kind: unknown): kind is ObjectKind {
  return typeof kind === "string" && Object.hasOwn(KINDS, kind);
}
