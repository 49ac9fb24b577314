import { join } from "node:path";
import type { Executor } from "@waggle/swarm-agent";
import { createDockerExecutor } from "@waggle/swarm-agent/docker";
import { createProcessExecutor } from "@waggle/swarm-agent/process";
import { messageOf, NodeError } from "../base/errors.ts";
import type { ExecutorPort } from "../base/platform.ts";
import { engineSocketOf } from "../base/setup.ts";
import { oomScoreOfTasks } from "./memory-tuning.ts";

/**
 * A placeholder for the Docker executor on a node whose Docker Engine may start later. Until then
 * it supports no task, and reports no problem.
 * @param create Called at most once, while the agent runs.
 */
export function lateExecutor(
  found: Promise<string>,
  create: (socketPath: string) => Executor,
): Required<Executor> {
  let inner: Executor | undefined;
  let isOpen = false;
  const refuse = () =>
    Promise.reject(new NodeError("unavailable", "this node has no Docker Engine"));
  return {
    name: "docker",
    supports: (task) => inner?.supports(task) ?? false,
    controller: (task, context) => inner?.controller(task, context) ?? refuse(),
    attach: (task, options) => inner?.attach?.(task, options) ?? refuse(),
    reset: (task) => inner?.reset?.(task) ?? refuse(),
    runningContainers: async (options) => (await inner?.runningContainers?.(options)) ?? [],
    data: async (options) => inner?.data?.(options),
    missingDiskOf: async (task, options) => inner?.missingDiskOf?.(task, options),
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

/** Processes, and containers if the node has a Docker Engine. */
export const systemExecutors: ExecutorPort = {
  create: (context, { nodeId, networks, relay, artifacts, clock, onDocker }) => {
    const { dataDirectory, hostname, lateEngine, apiSockets, holdsUpgrade, logger } = context;
    const oomScoreBase = oomScoreOfTasks();
    const common = {
      nodeHostname: hostname,
      networks,
      relay,
      artifacts,
      oomScoreBase,
      logger,
      ...(clock && { clock }),
    };
    const dockerAt = (socketPath: string): Executor => {
      const directory = join(dataDirectory, "agent");
      const options = { ...common, nodeId, socketPath, apiSockets, directory, holdsUpgrade };
      const executor = createDockerExecutor(options);
      onDocker(executor);
      return executor;
    };
    const engineSocket = engineSocketOf(context);
    const docker =
      engineSocket === undefined
        ? lateEngine && lateExecutor(lateEngine.found, dockerAt)
        : dockerAt(engineSocket);
    const processes = createProcessExecutor({
      ...common,
      directory: join(dataDirectory, "processes"),
      onHeld: async () => context.tenancy?.recordTasks(nodeId),
    });
    return docker === undefined ? [processes] : [processes, docker];
  },
  // No later agent would know these containers, and their networks' subnets would conflict with
  // those of the next swarm.
  removeContainers: async (context, nodeId) => {
    const socketPath = engineSocketOf(context);
    if (socketPath === undefined) return;
    const docker = createDockerExecutor({ nodeId, socketPath });
    try {
      for (const taskId of (await docker.heldTaskIds?.()) ?? []) await docker.discard?.(taskId);
      await docker.removeUnused?.();
      await docker.removeBundles();
    } catch (error) {
      const reason = messageOf(error);
      context.logger.info("could not remove the containers of tasks, if any", { reason });
    }
  },
};
