import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import { TaskAccessError, type TaskConnection, type TaskPort } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { Channel } from "../../peer/streams/channel.ts";
import { serveStream, type StreamHandlers } from "../../peer/streams/server.ts";
import type { RequestOf } from "../../peer/streams/table.ts";
import { FORWARD_REQUESTS_MAX } from "../limits.ts";
import type { AccessServer, AccessServerOptions } from "../task-access/server.ts";
import { type FORWARD_CALLS, FORWARD_PROTOCOL } from "./calls.ts";

/** Connects managers to this node's tasks, up to `FORWARD_REQUESTS_MAX` at the same time. */
export function createForwardServer(options: AccessServerOptions): AccessServer {
  const { taskAccess, clock, logger } = options;
  let openRequests = 0;
  return async (connection: Connection, managerId) => {
    const accept = async (request: RequestOf<typeof FORWARD_CALLS>, signal: AbortSignal) => {
      const { type, taskId, port } = request;
      if (openRequests > FORWARD_REQUESTS_MAX) {
        const message = `the task's node already forwards ${FORWARD_REQUESTS_MAX} connections: try again later`;
        throw new TaskAccessError("unavailable", message);
      }
      if (type === "check") logger.info("forwarding a port of a task", { taskId, managerId, port });
      const opened = (await taskAccess(taskId, signal)).port?.(port);
      if (opened !== undefined) return forwardHandlers(opened);
      throw new TaskAccessError("unimplemented", "the executor of this task forwards no ports");
    };
    openRequests += 1;
    await serveStream(connection, FORWARD_PROTOCOL, { clock, accept });
    openRequests -= 1;
  };
}

function forwardHandlers(port: TaskPort): StreamHandlers<typeof FORWARD_CALLS> {
  return {
    check: () => port.check(),
    connect: async (_request, { channel }) => {
      const connection = await port.connect();
      channel.sendMessage({ type: "started" });
      // An error response would follow an end of the data, which the client takes for a normal one.
      await Promise.all([
        connection.send(withPeriodicGc(channel.bytes())),
        sendOutput(connection, channel),
      ]).catch(() => channel.close());
    },
  };
}

async function sendOutput({ output }: TaskConnection, channel: Channel): Promise<void> {
  for await (const data of withPeriodicGc(output)) await channel.sendData(data);
  channel.endData();
}
