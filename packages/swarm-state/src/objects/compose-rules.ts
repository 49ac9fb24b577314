import type { Labels } from "./fields.ts";

/**
 * The label of a service that comes from a Compose project. Its value is `true`. Where Docker Compose and Docker Swarm
 * differ, the tasks of such a service behave as under Compose. A label of the service replaces no task when it is added.
 */
export const COMPOSE_LABEL = "waggle.compose";

/** Whether a service follows the rules of Compose. Takes the spec of the service, or `Task.service`. */
export function followsCompose({ labels }: { readonly labels: Labels }): boolean {
  return labels[COMPOSE_LABEL] === "true";
}
