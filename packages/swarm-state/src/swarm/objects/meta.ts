import { optional } from "../../helpers/schema/composites.ts";
import { integer, number } from "../../helpers/schema/scalars.ts";
import type { Fields, Schema } from "../../helpers/schema/schema.ts";
import { labels, type Labels, objectId, shortText } from "./fields.ts";

/** Fields of every object. Objects are frozen plain data. Ids have 25 characters `[0-9a-z]`. */
export interface ObjectMeta {
  readonly id: string;
  /**
   * Log index of the entry that last changed the object. An update with another version is refused.
   */
  readonly version: number;
  /**
   * Log index of the entry that last changed `spec`. Absent if that is `version`. Only nodes,
   * services and a cluster with an authority have it, since users change their spec and managers
   * change the rest. A user who read this version or a later one knows the current spec.
   */
  readonly specIndex?: number | undefined;
  /**
   * Unix milliseconds by the leader's clock. Never earlier than any time written before, even after
   * a leader change.
   */
  readonly createdAtMs: number;
  readonly updatedAtMs: number;
}

/**
 * An object of a kind that has no `spec`. Check `kind` or `"spec" in object` before you use the
 * spec of any object.
 *
 * The record lets `object.spec` compile for a `SwarmObject`, as in releases in which all kinds had
 * one. An optional member would do that too, but would break code that narrows with
 * `"spec" in object`.
 */
export interface ObjectWithoutSpec extends ObjectMeta, Readonly<Record<`${string}spec`, never>> {}

/** Name and labels, set by the user. */
export interface Annotations {
  readonly name: string;
  readonly labels: Labels;
}

/**
 * Version and times are optional in this schema: a draft has none of them, and an object in a log
 * entry has no version. Where they are required, the code checks that separately.
 */
export const metaFields: Fields<ObjectMeta> = {
  id: objectId,
  version: optional(integer()) as Schema<number>,
  specIndex: optional(integer()),
  createdAtMs: optional(number()) as Schema<number>,
  updatedAtMs: optional(number()) as Schema<number>,
};

export const annotationFields: Fields<Annotations> = { name: shortText, labels };
