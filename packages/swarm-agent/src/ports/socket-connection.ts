import { once } from "node:events";
import { connect, type Socket } from "node:net";
import type { TaskConnection } from "@waggle/swarm-state";
import { onAbort } from "@waggle/swarm-state/internal";
import { TASK_CONNECT_TIMEOUT_MS } from "../limits.ts";

/** Connects from the agent's own network namespace. */
export async function connectDirectly(host: string, port: number): Promise<Socket> {
  const socket = connect({ host, port, allowHalfOpen: true }).on("error", () => undefined);
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(TASK_CONNECT_TIMEOUT_MS) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

/** Wraps a half-open socket to a task, whose errors reach the reader. `signal` closes it. */
export function connectionOf(socket: Socket, signal: AbortSignal): TaskConnection {
  socket.setNoDelay();
  // After a reset, the task cannot mistake a part of the input for all of it.
  const abort = (): void => {
    if (socket.destroyed || socket.writableEnded) socket.destroy();
    else socket.resetAndDestroy();
  };
  socket.once("close", onAbort(signal, abort));
  return {
    output: socket.iterator({ destroyOnReturn: false }),
    send: async (input) => {
      for await (const data of input) {
        const error = await new Promise((resolve) => socket.write(data, resolve));
        if (error instanceof Error) return;
      }
      await new Promise<void>((resolve) => socket.end(resolve));
    },
  };
}
