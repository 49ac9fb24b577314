// Replaces a task's error, which can quote its command, a variable or its health check output.
// Messages and explanations repeat these errors, always after a colon or in their details.
import type { Explanation, Finding, RunView, StackView } from "@waggle/swarm-manager";
import type { Deployment } from "@waggle/swarm-state";

const HIDDEN = "(only users that may change this stack see the cause)";

/** These findings are about nodes and settings. They quote no error of a task. */
const PUBLIC_CAUSES: ReadonlySet<Finding["cause"]> = new Set([
  "no-suitable-node",
  "waits-for-old-task",
  "waits-for-node",
  "completed",
  "not-restarted",
  "stopped",
  "moved",
  "no-replicas",
  "fetching-image",
  "run-skipped",
  "schedule-blocked",
  "node-without-task",
  "node-down",
  "node-votes",
  "replacement-held",
  "node-condition",
  "path-blocked",
  "port-not-open",
  "ingress-full",
  "volume-pinned",
  "volume-not-pinned",
  "waits-for-volume",
  "left-data",
  "cluster-member-missing",
  "cluster-shares-node",
  "standby",
  "auto-failover",
  "failing-over",
  "failed-over",
  "job-undone",
  "points-moving",
  "points-stay",
] as const);

/** The error of a task for users outside of its stack. Keeps only an exit code. */
export function redactError(error: string): string {
  // eslint-disable-next-line waggle/codes -- This cuts a text, and hides all of it if the words change.
  return error === "" ? "" : (/^task: non-zero exit \(\d+\)/.exec(error)?.[0] ?? HIDDEN);
}

/** A message for users outside of its stack: the text before the first colon. */
export function redactCause(text: string): string {
  const at = text.indexOf(": ");
  return at < 0 ? text : `${text.slice(0, at)}: ${redactError(text.slice(at + 2))}`;
}

export function redactExplanation<T extends Pick<Explanation, "findings">>(explanation: T): T {
  const findings = explanation.findings.map((finding) =>
    PUBLIC_CAUSES.has(finding.cause)
      ? finding
      : { ...finding, text: redactCause(finding.text), details: [] },
  );
  return { ...explanation, findings };
}

/** Redacts a node's explanation, which for a manager lists failing work from all stacks. */
export function redactNodeExplanation(explanation: Explanation): Explanation {
  const findings = explanation.findings.map((finding) => {
    // These details name the bucket, and volumes of all stacks.
    if (finding.cause === "offsite-backup") return { ...finding, details: [] };
    return finding.cause === "work-failing"
      ? { ...finding, text: redactCause(finding.text) }
      : finding;
  });
  return { ...explanation, findings };
}

export function redactDeployment({ failure, keptImages, ...deployment }: Deployment): Deployment {
  return {
    ...deployment,
    keptImages: keptImages?.map((kept) => ({ ...kept, message: redactCause(kept.message) })),
    failure: failure && { ...failure, message: redactCause(failure.message) },
  };
}

export function redactRun({ run, message, taskIds }: RunView): RunView {
  const hidden = redactCause(message);
  return { run: "reason" in run ? run : { ...run, message: hidden }, message: hidden, taskIds };
}

export function redactStack(stack: StackView): StackView {
  return {
    ...stack,
    deployment: redactDeployment(stack.deployment),
    services: stack.services.map((each) => ({
      ...each,
      message: redactCause(each.message),
      failedTask: undefined,
    })),
  };
}
