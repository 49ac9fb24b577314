import type { Deployment, RevisionSpec, View } from "@waggle/swarm-state";
import { ControlError } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { contentOf, findStack } from "../../rules/stack-members.ts";
import type { DeployRequest } from "./api.ts";

/**
 * The deployment that must end before the request is accepted. A rollback never waits, because
 * users need it to abort a bad deployment.
 */
export function awaitedDeployment(
  view: View,
  { name, spec, force }: DeployRequest,
  content: RevisionSpec,
): Deployment | undefined {
  const latest = findStack(view, name)?.deployment;
  if (latest?.state !== "deploying" || spec === undefined || force === true) return undefined;
  return deepEqual(contentOf(view, latest), content) ? undefined : latest;
}

/** The error for a deployment that must wait for another. */
export function deploymentInProgress(name: string, { number }: Deployment): ControlError {
  return new ControlError(
    "unavailable",
    `revision ${number} of stack ${name} is still being deployed. Nothing was changed. Wait for it, roll it back, or add --force.`,
  );
}
