import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { amount, longText, requiredName } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** One of the {@link Variables} of a stack. */
export interface Variable {
  readonly name: string;
  readonly value: string;
  /** When it got this value. */
  readonly updatedAtMs: number;
  /**
   * Whether an administrator stored it for a stack that has not run since. Otherwise a removed
   * stack may have left it.
   */
  readonly isAhead?: boolean | undefined;
}

/**
 * The variables for a stack's Compose files. The stack need not exist. They are encrypted on the
 * managers' disks, and sent to no agent.
 */
export interface Variables extends ObjectWithoutSpec {
  readonly kind: "variables";
  /** The name of the stack. */
  readonly name: string;
  /** Sorted by name. */
  readonly items: readonly Variable[];
}

/** Schema of {@link Variables}. */
export const variablesSchema: Schema<Variables> = record<Variables>({
  ...metaFields,
  kind: oneOf(["variables"]),
  name: requiredName,
  items: list(
    record<Variable>({
      name: requiredName,
      value: longText,
      updatedAtMs: amount,
      isAhead: optional(flag, { since: 22 }),
    }),
    LIST_ITEMS_MAX,
  ),
});
