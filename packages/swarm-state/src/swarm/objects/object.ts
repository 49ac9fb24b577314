import type { Schema } from "../../helpers/schema/schema.ts";
import { type Alerts, alertsSchema } from "./alerts.ts";
import { type Artifact, artifactSchema } from "./artifact.ts";
import { type Certificate, certificateSchema } from "./certificate.ts";
import { type Cluster, clusterSchema } from "./cluster.ts";
import { type Config, configSchema, type Secret, secretSchema } from "./file-content.ts";
import { type Issuers, issuersSchema } from "./issuers.ts";
import { type Network, networkSchema } from "./network.ts";
import { type Node, nodeSchema } from "./node.ts";
import { type Offsite, offsiteSchema } from "./offsite.ts";
import { type Revision, revisionSchema } from "./revision.ts";
import { type Service, serviceSchema } from "./service.ts";
import { type Stack, stackSchema } from "./stack.ts";
import { type Task, taskSchema } from "./task.ts";
import { type User, userSchema } from "./user.ts";
import { type Variables, variablesSchema } from "./variables.ts";
import { type Volume, volumeSchema } from "./volume.ts";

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
  | Volume
  | Alerts
  | Offsite
  | Variables;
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
  /** The state version that added the kind, if later than `OLDEST_STATE_VERSION`. */
  readonly since?: number;
  /** Whether names are unique within the kind. */
  readonly uniqueName: boolean;
}

/** The properties of each kind, in the order in which snapshots contain them. */
export const KINDS: { readonly [K in ObjectKind]: KindDefinition<K> } = {
  cluster: { schema: clusterSchema, uniqueName: true },
  node: { schema: nodeSchema, uniqueName: false },
  service: { schema: serviceSchema, uniqueName: true },
  task: { schema: taskSchema, uniqueName: false },
  network: { schema: networkSchema, uniqueName: true },
  secret: { schema: secretSchema, uniqueName: true },
  config: { schema: configSchema, uniqueName: true },
  stack: { schema: stackSchema, uniqueName: true },
  revision: { schema: revisionSchema, uniqueName: false },
  artifact: { schema: artifactSchema, uniqueName: false },
  volume: { schema: volumeSchema, uniqueName: false },
  certificate: { schema: certificateSchema, uniqueName: true },
  issuers: { schema: issuersSchema, uniqueName: false },
  user: { schema: userSchema, uniqueName: true },
  alerts: { schema: alertsSchema, uniqueName: false },
  variables: { schema: variablesSchema, uniqueName: true },
  offsite: { schema: offsiteSchema, uniqueName: false },
};

export const OBJECT_KINDS: readonly ObjectKind[] = Object.keys(KINDS) as ObjectKind[];

/** Whether this release knows the kind. */
export function isObjectKind(kind: unknown): kind is ObjectKind {
  return typeof kind === "string" && Object.hasOwn(KINDS, kind);
}

/**
 * Identifies an object among those of all kinds. Tasks change most often, so their key needs no new
 * string.
 */
export function objectKey(kind: ObjectKind, id: string): string {
  return kind === "task" ? id : `${kind}/${id}`;
}
