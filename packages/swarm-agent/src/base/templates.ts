import { createExpander, type Task, TemplateError, type TemplateNode } from "@waggle/swarm-state";
import { unsupported } from "../errors.ts";

export type { TemplateNode } from "@waggle/swarm-state";
export { taskName as taskNameOf } from "@waggle/swarm-state/internal";

/**
 * Returns a function that expands the texts of a task's spec. It throws ExecutorError
 * `spec-unsupported`.
 */
export function expanderOf(task: Task, node: TemplateNode): (text: string) => string {
  const expand = createExpander(task, node);
  return (text) => {
    try {
      return expand(text);
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      throw unsupported(error.message, { cause: error });
    }
  };
}
