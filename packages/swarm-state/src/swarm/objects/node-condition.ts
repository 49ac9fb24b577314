import { list, optional, record } from "../../helpers/schema/composites.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { SHORT_TEXT_MAX } from "../../core/limits.ts";
import { NODE_CONDITIONS_MAX } from "../limits.ts";
import { executorFor } from "./executors.ts";
import { shortText } from "./fields.ts";

/**
 * The part of a node that has a problem. Later releases may report other kinds.
 *
 * - `engine`: the Docker Engine does not respond.
 * - `disk`: a disk is full or cannot be written. With the subject `engine`, it is only that of the
 *   Docker Engine.
 * - `space`: a disk is nearly full, is read-only, or does not respond. The node still gets tasks.
 *   The subject is e.g. `low:/srv`.
 * - `network`: an overlay network cannot be set up. The subject is its id; without one, all
 *   networks.
 * - `path`: overlay packets do not reach another node. The node still gets tasks. The subject is
 *   `NODE_ID/plain` or `NODE_ID/encrypted`.
 * - `port`: a published port cannot be opened. The subject is e.g. `8080/tcp`.
 * - `host`: the machine lacks a program or a setting, so some traffic fails. The subject is its
 *   name.
 * - `manager`: the node cannot work as a manager.
 * - `store`: a manager cannot store or copy images and bundles.
 * - `certificate`: the node's certificate expires soon, and its renewal fails.
 * - `users`: a manager cannot open a port for users.
 * - `identity`: another machine uses the node's identity.
 * - `address`: the node's address no longer leads to its machine.
 * - `release`: a manager that the node needs runs a release that is too old.
 */
export type NodeConditionKind =
  | "engine"
  | "disk"
  | "space"
  | "network"
  | "path"
  | "port"
  | "host"
  | "manager"
  | "store"
  | "certificate"
  | "users"
  | "identity"
  | "address"
  | "release";

/** A problem that a node has now. It reports the problem until it is solved. */
export interface NodeCondition {
  readonly kind: NodeConditionKind;
  /** The affected resource; its format depends on the kind. */
  readonly subject?: string | undefined;
  /** What is wrong, and what to do. */
  readonly message: string;
}

export const nodeConditionsSchema: Schema<readonly NodeCondition[]> = list(
  record<NodeCondition>({
    // Any text, so that a new kind needs no new state version.
    kind: shortText as Schema<NodeConditionKind>,
    subject: optional(shortText),
    message: shortText,
  }),
  NODE_CONDITIONS_MAX,
);

/** Truncates conditions to fit into a node description. Node-wide conditions come first. */
export function limitConditions(conditions: readonly NodeCondition[]): readonly NodeCondition[] {
  return [
    ...conditions.filter(({ subject }) => subject === undefined),
    ...conditions.filter(({ subject }) => subject !== undefined),
  ]
    .slice(0, NODE_CONDITIONS_MAX)
    .map((condition) => ({ ...condition, message: condition.message.slice(0, SHORT_TEXT_MAX) }));
}

/** Whether the condition keeps a task with this image and these networks from starting. */
export function conditionConcerns(
  { kind, subject }: NodeCondition,
  image: string,
  networkIds: readonly string[],
): boolean {
  if (kind === "network") {
    return subject === undefined ? networkIds.length > 0 : networkIds.includes(subject);
  }
  const isOfEngine = kind === "engine" || (kind === "disk" && subject === "engine");
  return isOfEngine ? executorFor(image) !== "process" : kind === "disk";
}
