import { taskNameOf } from "../../base/templates.ts";
import { ExecutorError } from "../../errors.ts";
import { assertEngineSees } from "../confined-engine.ts";
import type { EngineClient } from "../engine/client.ts";
import type { Container } from "../engine/container.ts";
import { inspectContainer } from "../engine/containers.ts";
import { EngineError, isRefusal } from "../engine/errors.ts";
import { TASK_LABEL } from "../labels.ts";
import { createBodyOf } from "./create-body.ts";
import { endpointsOf } from "./endpoints.ts";
import type { ContainerPlan } from "./host-config.ts";

/**
 * Creates the task's container if it does not exist, and connects it to all of its networks.
 * @param needed - The plan without the mounts that the caller can leave out. Only its paths must be
 *   visible to the Engine.
 * @throws EngineError; ExecutorError `start-failed` if another container has its name.
 */
export async function ensureContainer(
  engine: EngineClient,
  plan: ContainerPlan,
  needed: ContainerPlan = plan,
): Promise<void> {
  const name = taskNameOf(plan.task);
  try {
    await engine.call("POST", "/containers/create", { query: { name }, body: createBodyOf(plan) });
  } catch (error) {
    if (error instanceof EngineError && error.status === 400) {
      await assertEngineSees(engine, mountedPaths(needed));
    }
    if (!isRefusal(error, 409, /name .*is already in use/i)) throw error;
  }
  const container = await inspectContainer(engine, name);
  if (container === undefined) {
    throw new ExecutorError("temporary", "the container was removed while it was created");
  }
  assertOwn(container, plan.task.id);
  const endpoints = endpointsOf(plan.networks, plan.apiMinor, plan.task.spec.networks);
  for (const { network, config } of endpoints) {
    if (container.networks.includes(network)) continue;
    const body = { Container: container.id, EndpointConfig: config };
    await engine.call("POST", `/networks/${network}/connect`, { body });
  }
}

function mountedPaths({ task, files }: ContainerPlan): string[] {
  const binds = (task.spec.container.mounts ?? []).filter(({ type }) => type === "bind");
  return [...binds, ...files].map(({ source }) => source);
}

/** @throws ExecutorError `start-failed` if the container does not belong to the task. */
export function assertOwn({ id, labels }: Container, taskId: string): void {
  if (labels.get(TASK_LABEL) === taskId) return;
  throw new ExecutorError(
    "start-failed",
    `another container (${id.slice(0, 12)}) has the name of the task's container: remove it`,
  );
}
