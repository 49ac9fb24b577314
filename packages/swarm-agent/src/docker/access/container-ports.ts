import { readdir } from "node:fs/promises";
import type { Socket } from "node:net";
import { TaskAccessError } from "@waggle/swarm-state";
import { findListeners } from "../../ports/listeners.ts";
import { NamespaceDialer } from "../../ports/namespace-dialer.ts";
import { connectDirectly } from "../../ports/socket-connection.ts";
import type { PortSource } from "../../ports/task-port.ts";
import { isRoot } from "../../system/processes.ts";
import { readTcpSockets } from "../../system/tcp-sockets.ts";
import type { Container } from "../engine/container.ts";
import type { LocalProcesses } from "../processes/local-processes.ts";

const ONLY_LOCAL =
  "the task listens only on its localhost, which a node without root cannot reach. Let it listen on all addresses.";

/** The ports of a container. `lastKnown` returns its last known state. */
export function createContainerPorts(
  processes: LocalProcesses,
  lastKnown: () => Container | undefined,
): PortSource {
  const dialer = new NamespaceDialer();
  const isAlive = ({ id }: Container, pid: number): Promise<boolean> =>
    processes.isAlive({ containerId: id, pid }).catch(() => false);
  const requireRunning = async (): Promise<Container> => {
    const container = lastKnown();
    if (container !== undefined && (await isAlive(container, container.pid))) return container;
    if (container?.isRunning !== true || (await processes.isEngineLocal())) {
      throw new TaskAccessError("not-running", "the task is not running");
    }
    throw new TaskAccessError(
      "unimplemented",
      "the task's Docker Engine runs on another machine than its node, or in a virtual one, so its ports cannot be forwarded. Publish the port instead.",
    );
  };
  const listPids = async (container: Container): Promise<number[]> => {
    const pids = [];
    for (const pid of (await readdir("/proc")).map(Number).filter(Number.isInteger)) {
      if (await isAlive(container, pid)) pids.push(pid);
    }
    return pids;
  };
  return {
    listeners: async () => {
      const container = await requireRunning();
      if (container.networks.includes("host")) {
        return findListeners(container.pid, await listPids(container));
      }
      return (await findListeners(container.pid)).map((listener) =>
        listener.isLocal === true && !isRoot() ? { ...listener, obstacle: ONLY_LOCAL } : listener,
      );
    },
    connect: async (host, port) => {
      const container = await requireRunning();
      return isRoot() || container.networks.includes("host")
        ? dialer.connect(container.pid, host, port)
        : connectFromOutside(container, port);
    },
  };
}

/** Without root, the agent can reach a container only at its address. */
async function connectFromOutside(container: Container, port: number): Promise<Socket> {
  const unreachable = new Error("a node without root reaches a container only at its address");
  if (container.address === "") throw unreachable;
  const socket = await connectDirectly(container.address, port).catch(() => undefined);
  if (socket === undefined) throw unreachable;
  // With a rootless Engine, the same address can be that of another machine or container.
  const hasArrived = (await readTcpSockets(container.pid)).some(
    ({ local, remote }) => local.port === port && remote.port === socket.localPort,
  );
  if (hasArrived) return socket;
  socket.destroy();
  throw unreachable;
}
