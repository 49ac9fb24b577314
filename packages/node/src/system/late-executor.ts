import type { Executor } from "@waggle/swarm-agent";
import { NodeError } from "../base/errors.ts";

/**
 * Stands for the executor of containers on a node whose Docker Engine may start later. Until then it supports no task,
 * and reports no problem.
 * @param create Called at most once, while the agent runs.
 */
export function lateExecutor(
  found: Promise<string>,
  create: (socketPath: string) => Executor,
): Executor {
  let inner: Executor | undefined;
  let isOpen = false;
  return {
    name: "docker",
    supports: (task) => inner?.supports(task) ?? false,
    controller: (task, context) =>
      inner?.controller(task, context) ??
      Promise.reject(new NodeError("unavailable", "this node has no Docker Engine")),
    heldTaskIds: async () => (await inner?.heldTaskIds?.()) ?? [],
    discard: async (taskId) => inner?.discard?.(taskId),
    removeUnused: async () => inner?.removeUnused?.(),
    volumes: async (options) => inner?.volumes?.(options),
    open: (listeners) => {
      isOpen = true;
      void found.then(async (socketPath) => {
        if (!isOpen) return;
        inner ??= create(socketPath);
        await inner.open?.(listeners);
      });
      return Promise.resolve();
    },
    describe: () => inner?.describe?.(),
    conditions: () => inner?.conditions?.() ?? [],
    close: async () => {
      isOpen = false;
      await inner?.close?.();
    },
  };
}
