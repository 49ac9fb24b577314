import type { Labels } from "./fields.ts";
import type { RestartPolicy } from "./task-spec.ts";
import type { Task } from "./task.ts";

/**
 * The label of a service that comes from a Compose project. Its value is `true`. Where Docker
 * Compose and Docker Swarm differ, the tasks of such a service behave as under Compose. It is a
 * service label, so adding it replaces no task.
 */
export const COMPOSE_LABEL = "waggle.compose";

/** Whether a service follows the rules of Compose. Accepts a service spec or `Task.service`. */
export function followsCompose({ labels }: { readonly labels: Labels }): boolean {
  return labels[COMPOSE_LABEL] === "true";
}

/** The label with the name of a service's image, as its Compose file has it. */
export const IMAGE_LABEL = "com.docker.stack.image";

/** The label with the base image of a built service with data, as `TAG@DIGEST`. */
export const BASE_IMAGE_LABEL = "waggle.base-image";

/**
 * The label with the `pull_policy` of a service: `missing`, `never`, or for an image without a
 * digest `always`.
 */
export const PULL_POLICY_LABEL = "waggle.pull-policy";

/**
 * The label of a service whose Compose file names neither ports nor an update order. Its value is
 * the order of the spec, which was only a guess: `TaskStatus.listens` overrides it.
 */
export const INFERRED_ORDER_LABEL = "waggle.inferred-order";

/**
 * The label of a service whose Compose file has no `restart`. Its value is `true`. A task that ends
 * by itself with exit code 0 is then not replaced. Agents report a task that was stopped from
 * outside as failed, so a long-running service is still restarted.
 */
const MAY_COMPLETE_LABEL = "waggle.may-complete";

/** Whether a service may end by itself. Accepts a service spec or `Task.service`. */
export function mayComplete({ labels }: { readonly labels: Labels }): boolean {
  return labels[MAY_COMPLETE_LABEL] === "true";
}

/** The restart condition that applies to the task. */
export function restartConditionOf({
  service,
  spec: { restart },
}: Pick<Task, "service" | "spec">): RestartPolicy["condition"] {
  return restart.condition === "any" && mayComplete(service) ? "on-failure" : restart.condition;
}
