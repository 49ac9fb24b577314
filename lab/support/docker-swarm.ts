import { createClient } from "@waggle/client";
import type { Orchestrator, SwarmNode } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";

/** In Docker Swarm, the Engine of a host is its node. */
export const DOCKER_SWARM: Orchestrator<SwarmNode> = {
  name: "Docker Swarm",
  createNode(host) {
    const node = {
      socketPath: host.engineSocket,
      client: createClient({ socketPath: host.engineSocket }),
      isRunning: true,
      start: () => host.startEngine().then(() => void (node.isRunning = true)),
      stop: () => host.stopEngine().then(() => void (node.isRunning = false)),
    };
    return node;
  },
  form: (managers, workers) =>
    formDockerSwarm(
      managers.map(({ host }) => host),
      workers.map(({ host }) => host),
    ),
};

/** Puts the Engines of these hosts into swarm mode. They join one after the other. */
export async function formDockerSwarm(
  managers: readonly Host[],
  workers: readonly Host[],
): Promise<void> {
  const first = managers[0]!;
  const address = `${first.address}:2377`;
  await first.docker(["swarm", "init", "--listen-addr", address, "--advertise-addr", address]);
  for (const host of [...managers.slice(1), ...workers]) {
    const role = managers.includes(host) ? "manager" : "worker";
    const token = await first.docker(["swarm", "join-token", "--quiet", role]);
    await host.docker(["swarm", "join", "--token", token.trim(), address]);
  }
}
