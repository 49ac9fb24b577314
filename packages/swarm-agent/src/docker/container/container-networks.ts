import type { Task } from "@waggle/swarm-state";
import { textOf } from "../../errors.ts";
import type { TaskNetworks } from "../../task-networks.ts";
import type { Container } from "../engine/container.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";
import { hasNetworks, type PrepareContext } from "./prepare.ts";

/** Notifies the host that the container has new ports in its bridges. A failure is only logged. */
export function announceStart(preparation: PrepareContext, signal: AbortSignal): Promise<void> {
  const problem = "could not announce a started task; it may not reach its own service";
  return notify(preparation, problem, signal, (networks) => networks.started(preparation.task));
}

/** Sets up the network namespace of a running container. */
export async function configureNetworks(
  { task, deps }: PrepareContext,
  { pid }: Container,
): Promise<void> {
  if (hasNetworks(task)) await deps.taskNetworks?.configure?.(task, `/proc/${pid}/ns/net`);
}

/** Resolves when the task gets no more new connections. */
export async function leaveBalancing(
  preparation: PrepareContext,
  signal: AbortSignal,
): Promise<void> {
  const { task, deps } = preparation;
  const problem = "could not remove a task from load balancing; stopping it anyway";
  await notify(preparation, problem, signal, (networks) => networks.leave(task, { signal }));
  if (task.relayNetworkIds !== undefined) await deps.relay?.leave(task, { signal });
}

/** The Engine's names of the task's networks. */
export function networkNamesOf({ addresses = [] }: Task): readonly string[] {
  return addresses.map(({ networkId }) => engineNetworkName(networkId));
}

/**
 * Calls a hook of the host's task networks. Failures are only logged: the task can start and stop
 * anyway.
 */
async function notify(
  { task, deps }: PrepareContext,
  problem: string,
  signal: AbortSignal,
  callHook: (networks: TaskNetworks) => Promise<void>,
): Promise<void> {
  if (deps.taskNetworks === undefined || !hasNetworks(task)) return;
  try {
    await callHook(deps.taskNetworks);
  } catch (error) {
    signal.throwIfAborted();
    deps.logger.warn(problem, { taskId: task.id, error: textOf(error) });
  }
}
