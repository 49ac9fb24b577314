import type { Deployment, Transaction } from "@waggle/swarm-state";
import { deepEqual } from "../../internal/deep-equal.ts";
import { findStack } from "../../rules/stack-members.ts";
import type { DeployRequest } from "./api.ts";

/**
 * Applies the settings of a request to the deployment in progress that has the same content. What
 * the request leaves at its default stays as it is, so a plain repeat changes nothing.
 */
export function joinDeployment(
  tx: Transaction,
  joined: Deployment,
  { name, timeoutMs, onFailure, withoutPoint }: DeployRequest,
): Deployment {
  const stack = findStack(tx, name);
  const current = stack?.deployment;
  if (stack === undefined || current?.number !== joined.number) return joined;
  if (current.state !== "deploying") return current;
  const maySkipPoint = current.point?.isTaken !== true;
  const deployment: Deployment = {
    ...current,
    ...(timeoutMs !== undefined && { timeoutMs }),
    ...(onFailure === "stop" && { onFailure }),
    ...(withoutPoint === true && maySkipPoint && { point: undefined, skipsPoint: true }),
  };
  if (!deepEqual(deployment, current)) tx.update({ ...stack, deployment });
  return deployment;
}
