import type { KindRules } from "../kind-rules.ts";

/** A call of `create`, `put` or `patch`. */
export interface Write {
  readonly rules: KindRules;
  readonly subject: string;
  readonly input: unknown;
  /** The value that the write replaces, if there is one that this program can read. */
  readonly stored: unknown;
  /** Whether `stored` has a newer format than this program. */
  readonly isNewer: boolean;
  /** The fields that a `patch` names, including those that it clears. */
  readonly patched: readonly string[] | undefined;
}
