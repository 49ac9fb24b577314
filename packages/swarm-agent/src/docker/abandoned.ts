import { listAt, textAt } from "../base/json.ts";
import { createSystemClock } from "../clock.ts";
import { listPlainContainers } from "./attachments/list-attached.ts";
import { EngineClient } from "./engine/client.ts";
import { listContainers, stopContainer } from "./engine/containers.ts";
import { createDockerExecutor } from "./executor.ts";
import { NODE_LABEL, TASK_LABEL } from "./labels.ts";
import { engineNetworkName } from "./networks/engine-networks.ts";
import { type DockerExecutorOptions, SOCKET_PATH_DEFAULT } from "./options.ts";

/** Time between the stop signal and SIGKILL for the containers of a node whose records are gone. */
const ABANDONED_GRACE_SECONDS = 5;

/**
 * Stops and removes the containers of a node that no agent will take over, with their secrets and
 * the node's networks in the Engine. Containers that are not tasks are only disconnected from these
 * networks. Idempotent.
 * @throws the first error of the Engine. Everything that did not fail was removed.
 */
export async function endAbandonedContainers(options: DockerExecutorOptions): Promise<void> {
  const executor = createDockerExecutor(options);
  const { socketPath = SOCKET_PATH_DEFAULT, clock = createSystemClock() } = options;
  const engine = new EngineClient(socketPath, clock);
  const own = `${NODE_LABEL}=${options.nodeId}`;
  const errors: unknown[] = [];
  const recordError = (error: unknown): void => void errors.push(error);
  const running = await listContainers(engine, { label: [own, TASK_LABEL], status: ["running"] });
  const grace = { graceSeconds: ABANDONED_GRACE_SECONDS };
  // A container that fails to stop is killed when it is removed.
  await Promise.allSettled(running.map(({ id }) => stopContainer(engine, id, grace)));
  for (const taskId of (await executor.heldTaskIds?.()) ?? []) {
    await executor.discard?.(taskId).catch(recordError);
  }
  const answer = await engine.call("GET", "/networks", { query: { filters: { label: [own] } } });
  const names = new Set(listAt(answer).map((network) => textAt(network, "Name")));
  for (const { id, endpoints } of names.size === 0 ? [] : await listPlainContainers(engine)) {
    const body = { Container: id, Force: true };
    for (const name of endpoints.map(({ networkId }) => engineNetworkName(networkId))) {
      if (names.has(name)) {
        await engine.call("POST", `/networks/${name}/disconnect`, { body }).catch(recordError);
      }
    }
  }
  await executor.removeUnused?.();
  await executor.removeBundles();
  if (errors.length > 0) throw errors[0];
}
