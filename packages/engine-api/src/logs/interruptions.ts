import type { Task } from "@waggle/swarm-state";

/** Receives the start and the end of a node's interruption, each with one of its tasks. */
export interface InterruptionOutput {
  interrupt(task: Task, error: unknown): void;
  resume(task: Task): void;
}

/** Combines the interruptions of a followed log's tasks, so that each node is reported once. */
export class Interruptions {
  readonly #output: InterruptionOutput;
  readonly #byNode = new Map<string, { readonly taskIds: Set<string>; resumed?: Task }>();

  constructor(output: InterruptionOutput) {
    this.#output = output;
  }

  begin(task: Task, error: unknown): void {
    const known = this.#byNode.get(task.nodeId);
    if (known !== undefined) known.taskIds.add(task.id);
    else {
      this.#byNode.set(task.nodeId, { taskIds: new Set([task.id]) });
      this.#output.interrupt(task, error);
    }
  }

  /** `closed`: the log of the task has ended. A node is back when no task of it is waited for. */
  end(task: Task, outcome: "resumed" | "closed"): void {
    const node = this.#byNode.get(task.nodeId);
    if (node?.taskIds.delete(task.id) !== true) return;
    if (outcome === "resumed") node.resumed = task;
    if (node.taskIds.size > 0) return;
    this.#byNode.delete(task.nodeId);
    if (node.resumed !== undefined) this.#output.resume(node.resumed);
  }
}
