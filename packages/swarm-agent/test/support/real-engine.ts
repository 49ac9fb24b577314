import { randomUUID } from "node:crypto";
import { onTestFinished } from "vitest";
import type { ContainerSpec, Task } from "@waggle/swarm-state";
import type { Host } from "@waggle/test-hosts";
import { createDockerExecutor } from "../../src/docker/index.ts";
import type { DockerExecutorOptions } from "../../src/docker/index.ts";
import type { Controller, Executor, TaskContext } from "../../src/index.ts";
import { never } from "./processes.ts";
import { id, testTask } from "./tasks.ts";

/** An executor for the Engine of a host, closed after the test. */
export async function openExecutor(
  host: Host,
  options: Partial<DockerExecutorOptions> = {},
): Promise<Executor> {
  const executor = createDockerExecutor({
    nodeId: id("node1"),
    memoryFolder: `/dev/shm/waggle-test-${randomUUID()}`,
    socketPath: host.engineSocket,
    ...options,
  });
  await executor.open!({ onChange: () => undefined });
  onTestFinished(() => executor.close!());
  return executor;
}

export interface TaskOptions {
  readonly container: Partial<ContainerSpec>;
  readonly task?: Partial<Task>;
  readonly context?: TaskContext;
}

/** A controller for a task with an id of its own, which is removed after the test. */
export async function openTask(executor: Executor, options: TaskOptions): Promise<Controller> {
  const { container, task, context } = options;
  taskCount += 1;
  const changes = { id: id(`real${taskCount}x`), ...task };
  const controller = await executor.controller(testTask(changes, container), context);
  onTestFinished(async () => {
    await controller.remove().catch(() => undefined);
    await controller.release();
  });
  return controller;
}

let taskCount = 0;

export async function startTask(executor: Executor, options: TaskOptions): Promise<Controller> {
  const controller = await openTask(executor, options);
  await controller.prepare({ signal: never });
  await controller.start({ signal: never });
  return controller;
}
