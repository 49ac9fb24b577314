import { list, optional, record } from "../../helpers/schema/composites.ts";
import { matching } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { LIST_ITEMS_MAX } from "../limits.ts";
import { count, shortText } from "./fields.ts";

/** Units of a resource that users define, such as GPUs or licences. */
export interface GenericResource {
  /** e.g. `GPU`. A list has each kind once. */
  readonly kind: string;
  /** Number of units. With `names`, their number. */
  readonly count: number;
  /**
   * The name of each unit. Absent if the units are interchangeable, and in a service's
   * reservations.
   */
  readonly names?: readonly string[] | undefined;
}

/** Schema of a list of {@link GenericResource}. */
export const genericResources: Schema<readonly GenericResource[]> = list(
  record<GenericResource>({
    kind: matching(/^[^\s=,]{1,255}$/, "the name of a resource, without spaces, = and ,"),
    count,
    names: optional(list(shortText, LIST_ITEMS_MAX)),
  }),
  LIST_ITEMS_MAX,
);
