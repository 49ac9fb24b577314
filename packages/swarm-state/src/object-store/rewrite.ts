import type { Path } from "./fields.ts";
import type { KindRules } from "./kind-rules.ts";

/** The stored value from which the input of a `put` may be derived. */
export interface RewriteSource {
  readonly value: unknown;
  /** Whether the `put` replaces it. Otherwise it may be copied to a new id. */
  readonly isReplaced: boolean;
  /** Whether the transaction has read it, or has named its version. */
  readonly wasRead: boolean;
}

/** A `put` that has a source, and has passed the schema. */
export interface Rewrite {
  readonly rules: KindRules;
  readonly subject: string;
  readonly source: RewriteSource;
  readonly input: unknown;
  readonly output: unknown;
  /** The parts of the input that the schema has changed or removed. */
  readonly changed: readonly Path[];
}
