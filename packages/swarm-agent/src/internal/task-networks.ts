import { ExecutorError } from "../errors.ts";
import type { TaskNetwork } from "../task-networks.ts";

/** The error for a task with addresses on a node that cannot serve it. */
export function withoutOverlay(): ExecutorError {
  return needsAnotherNode("does not support overlay networks");
}

/** The same for a task with `relayNetworkIds`. */
export function withoutRelay(): ExecutorError {
  return needsAnotherNode("has no relay");
}

function needsAnotherNode(why: string): ExecutorError {
  return new ExecutorError("platform-unsupported", `this node ${why}: the task needs another node`);
}

/** Sorts internal networks last, because the first network provides the default route. */
export function inOrder(networks: readonly TaskNetwork[]): readonly TaskNetwork[] {
  return networks.toSorted((a, b) => Number(a.internal) - Number(b.internal));
}
