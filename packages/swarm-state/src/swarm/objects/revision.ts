import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, prevalidated, record } from "../../helpers/schema/composites.ts";
import { flag, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import type { FileReference, FileTarget } from "./container-spec.ts";
import { count, labels, longText, longTexts, shortText } from "./fields.ts";
import { metaFields, type ObjectMeta } from "./meta.ts";
import { type NetworkSpec, networkSpecSchema } from "./network.ts";
import { type ServiceSpec, serviceSpecSchema } from "./service.ts";
import type { NetworkReference } from "./task-spec.ts";

/** A dependency that a deployment waits for before it creates or updates a service. */
export interface StackDependency {
  readonly service: string;
  readonly condition: "started" | "healthy" | "completed";
  /** With `false`, the deployment continues if that service fails. */
  readonly isRequired: boolean;
  /** Whether replacing the dependency's tasks also replaces this service's tasks. */
  readonly restarts: boolean;
}

/**
 * A service of a stack. It refers to other objects by name, because they may not exist yet, or be
 * created anew.
 */
export interface StackService {
  /** The service spec, without networks, secrets and configs. */
  readonly spec: ServiceSpec;
  readonly networks: readonly (Omit<NetworkReference, "networkId"> & { readonly name: string })[];
  readonly secrets: readonly Omit<FileReference, "id">[];
  readonly configs: readonly Omit<FileReference, "id">[];
  readonly dependsOn: readonly StackDependency[];
  /**
   * For a job: the name of a service. The job also runs whenever that service is about to get new
   * tasks.
   */
  readonly precedes?: string | undefined;
}

/** The services and other objects that make up a stack. */
export interface RevisionSpec {
  /** The services, each listed after its dependencies. */
  readonly services: readonly StackService[];
  readonly networks: readonly NetworkSpec[];
  /** The stored names of the stack's secrets. */
  readonly secrets: readonly string[];
  readonly configs: readonly string[];
}

/**
 * The content of a stack at one time. It never changes, and is deleted with the last deployment
 * that names it.
 */
export interface Revision extends ObjectMeta {
  readonly kind: "revision";
  readonly spec: RevisionSpec;
}

/**
 * Converts a service spec to a stack service, which refers to objects by name. `networkName`
 * resolves each `networkId`.
 */
export function toStackService(
  spec: ServiceSpec,
  networkName: (networkId: string) => string,
): StackService {
  const { networks = [], ...task } = spec.task;
  const { secrets = [], configs = [], ...container } = task.container;
  return {
    spec: { ...spec, task: { ...task, container } },
    networks: networks.map(({ networkId, ...rest }) => ({ ...rest, name: networkName(networkId) })),
    secrets: secrets.map(({ name, file }) => ({ name, file })),
    configs: configs.map(({ name, file }) => ({ name, file })),
    dependsOn: [],
  };
}

const listOf = <T>(item: Schema<T>): Schema<readonly T[]> => list(item, LIST_ITEMS_MAX);

const files = listOf(
  record<StackService["secrets"][number]>({
    name: shortText,
    file: record<FileTarget>({ name: longText, uid: shortText, gid: shortText, mode: count }),
  }),
);

/**
 * Schema of {@link StackService}. `read` returns a frozen copy, which the store does not check
 * again.
 */
export const stackServiceSchema: Schema<StackService> = prevalidated(
  record<StackService>({
    spec: serviceSpecSchema,
    networks: listOf(
      record<StackService["networks"][number]>({
        name: shortText,
        aliases: longTexts,
        driverOptions: optional(labels),
      }),
    ),
    secrets: files,
    configs: files,
    dependsOn: listOf(
      record<StackDependency>({
        service: shortText,
        condition: oneOf(["started", "healthy", "completed"]),
        isRequired: flag,
        restarts: flag,
      }),
    ),
    precedes: optional(shortText),
  }),
);

/** Schema of {@link Revision}. */
export const revisionSchema: Schema<Revision> = record<Revision>({
  ...metaFields,
  kind: oneOf(["revision"]),
  spec: record<RevisionSpec>({
    services: listOf(stackServiceSchema),
    networks: listOf(networkSpecSchema),
    secrets: listOf(shortText),
    configs: listOf(shortText),
  }),
});
