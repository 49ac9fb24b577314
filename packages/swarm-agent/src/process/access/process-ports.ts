import { type Task, TaskAccessError } from "@waggle/swarm-state";
import { findListeners } from "../../ports/listeners.ts";
import { NamespaceDialer } from "../../ports/namespace-dialer.ts";
import { connectDirectly } from "../../ports/socket-connection.ts";
import type { PortSource } from "../../ports/task-port.ts";
import { withStoredVariables } from "../network/task-variables.ts";
import { observeProcess } from "../process-state.ts";
import type { TaskFiles } from "../task-files.ts";
import { listSession } from "../usage.ts";

export interface ProcessPortsOptions {
  readonly task: Task;
  readonly files: TaskFiles;
}

/** The ports of a process. It may share the node's network, so only its own sockets count. */
export function createProcessPorts({ task, files }: ProcessPortsOptions): PortSource {
  const dialer = new NamespaceDialer();
  const requireRunning = async (): Promise<{ pid: number; sessionId: number }> => {
    const [state, shell] = [await observeProcess(files), await files.shim()];
    if (state.kind !== "running" || state.pid === undefined || shell === undefined) {
      throw new TaskAccessError("not-running", `task ${task.id} is not running`);
    }
    return { pid: state.pid, sessionId: shell.pid };
  };
  const localPortOf = async (port: number): Promise<number> => {
    if (task.relayNetworkIds === undefined) return port;
    const { env } = (await withStoredVariables(files.variables, task)).spec.container;
    return Number(
      env.findLast((entry) => entry.startsWith(`PORT_${port}=`))?.split("=")[1] ?? port,
    );
  };
  if (process.platform !== "linux") {
    // Without `/proc`, the ports that the node has given to the process count as its own.
    const declared = [
      ...(task.targetPorts ?? []).map(({ port }) => port),
      ...(task.hostPorts ?? []).map(({ targetPort }) => targetPort),
    ];
    const listeners = async () => {
      await requireRunning();
      const ports = await Promise.all(declared.map(localPortOf));
      return ports.map((port) => ({ host: "127.0.0.1", port }));
    };
    return { localPortOf, listeners, connect: connectDirectly };
  }
  return {
    localPortOf,
    listeners: async () => {
      const { pid, sessionId } = await requireRunning();
      return findListeners(pid, await listSession(sessionId));
    },
    connect: async (host, port) => dialer.connect((await requireRunning()).pid, host, port),
  };
}
