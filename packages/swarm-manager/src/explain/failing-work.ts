import type { ControlContext } from "../control/method.ts";
import type { FailingWork, WorkSelection } from "../loop/reconcilers.ts";
import { pluralize } from "../rules/format.ts";
import { problem, rankFindings } from "./context.ts";
import type { Explanation, Finding } from "./explanation.ts";

/**
 * Adds the errors of the leader's background work. They are not in the state, because writing it
 * may be what fails.
 */
export async function withFailingWork<T extends Pick<Explanation, "findings">>(
  explanation: T,
  { askFailingWork }: ControlContext,
  selection: WorkSelection,
): Promise<T> {
  const failing = (await askFailingWork?.(selection)) ?? [];
  if (failing.length === 0) return explanation;
  const findings = failing.map(failingWorkFinding);
  return { ...explanation, findings: rankFindings([...findings, ...explanation.findings]) };
}

export function failingWorkFinding({ work, message, count, atMs }: FailingWork): Finding {
  return problem("work-failing", `The leader cannot ${work}: ${message}`, {
    details: [`${pluralize(count, "attempt")} in a row failed. The leader tries again.`],
    advice: [
      "If this lasts, read the log of the leader. `swarm-node node ls` shows which node it is.",
    ],
    atMs,
  });
}
