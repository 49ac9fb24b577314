import { textOf } from "../errors.ts";
import type { AgentLogger } from "../events.ts";

/** For `.catch` of a clean-up, whose failure must not fail the call or hide its error. */
export function logFailure(
  logger: AgentLogger,
  action: string,
  fields: object = {},
): (error: unknown) => undefined {
  return (error) => {
    logger.warn(`could not ${action}`, { ...fields, error: textOf(error) });
  };
}
