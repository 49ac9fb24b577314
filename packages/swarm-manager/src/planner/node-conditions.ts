import type { Node, NodeCondition, Task, TaskSpec, View } from "@waggle/swarm-state";
import { conditionConcerns, conditionsOf } from "@waggle/swarm-state/internal";

/**
 * The condition of the node that keeps a new task with this spec and these networks from starting
 * there.
 */
export function blockingConditionOn(
  node: Node,
  spec: TaskSpec,
  networkIds: readonly string[],
): NodeCondition | undefined {
  return conditionsOf(node).find((condition) =>
    conditionConcerns(condition, spec.container.image, networkIds),
  );
}

/**
 * The condition of its node that may keep a running task from responding: a network fails, or a
 * container is without its Engine, and so without DNS and health checks. A full disk does not
 * count, because many programs do not write.
 */
export function impairmentOf(view: View, task: Task): NodeCondition | undefined {
  const node = view.get("node", task.nodeId);
  if (node === undefined) return undefined;
  return conditionsOf(node).find((condition) => {
    const networkIds = task.addresses?.map(({ networkId }) => networkId) ?? [];
    return (
      condition.kind !== "disk" &&
      conditionConcerns(condition, task.spec.container.image, networkIds)
    );
  });
}
