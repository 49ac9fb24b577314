import { parseConstraint } from "../../planner/constraints.ts";
import { invalid } from "../../errors.ts";

const key = /^[a-z_][a-z0-9\-_.]+$/i;

/** Checks that the scheduler can parse all constraints. @throws ControlError `invalid-argument` with Docker's text. */
export function validateConstraints(constraints: readonly string[]): void {
  for (const text of constraints) {
    if (parseConstraint(text) === undefined) {
      throw invalid(explain(text));
    }
  }
}

function explain(text: string): string {
  const at = text.search(/[=!]=/);
  if (at < 0) return "constraint expected one operator from ==, !=";
  const name = text.slice(0, at).trim();
  if (!key.test(name)) return `key '${name}' is invalid`;
  return `value '${text.slice(at + 2).trim()}' is invalid`;
}
