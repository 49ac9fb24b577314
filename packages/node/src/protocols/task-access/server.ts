import type { Agent } from "@waggle/swarm-agent";
import { type TaskAccess, TaskAccessError } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/logger.ts";
import { serveStream, type StreamHandlers } from "../../peer/streams/server.ts";
import { ACCESS_REQUESTS_MAX } from "../limits.ts";
import { ACCESS_RESPONSE_FORMAT, ACCESS_CALLS, type AccessRequest } from "./calls.ts";
import { serveTerminal } from "./terminal.ts";

export interface AccessServerOptions {
  readonly taskAccess: (taskId: string, signal: AbortSignal) => Promise<TaskAccess>;
  /** Default: the node runs no one-off commands. */
  readonly attachTask?: Agent["attachTask"] | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Serves one connection. Never rejects. `managerId` is for the log. */
export type AccessServer = (connection: Connection, managerId: string | undefined) => Promise<void>;

/** Serves exec and cp for this node's tasks, up to `ACCESS_REQUESTS_MAX` at the same time. */
export function createAccessServer(options: AccessServerOptions): AccessServer {
  const { clock, logger } = options;
  const protocol = { calls: ACCESS_CALLS, format: ACCESS_RESPONSE_FORMAT };
  let openRequests = 0;
  return async (connection, managerId) => {
    const accept = (request: AccessRequest, signal: AbortSignal) => {
      if (openRequests > ACCESS_REQUESTS_MAX) {
        const message = `the task's node already serves ${ACCESS_REQUESTS_MAX} commands and copies: try again later`;
        throw new TaskAccessError("unavailable", message);
      }
      logRequest(logger, request, managerId);
      return accessHandlers(options, signal);
    };
    openRequests += 1;
    const error = await serveStream(connection, protocol, { clock, accept });
    openRequests -= 1;
    // The log has this error too, because a client cannot show one in the middle of an archive.
    if (error?.code === "failed") {
      logger.warn("exec or cp in a task failed", { managerId, error: error.message });
    }
  };
}

function accessHandlers(
  { taskAccess, attachTask }: AccessServerOptions,
  signal: AbortSignal,
): StreamHandlers<typeof ACCESS_CALLS> {
  return {
    exec: async ({ taskId, command }, { channel }) => {
      const task = await taskAccess(taskId, signal);
      const exec = await task.exec(command, channel.bytes());
      await serveTerminal(channel, exec);
      // A command may close its output long before it exits.
      channel.endData();
      return { exitCode: await exec.exitCode() };
    },
    attach: async ({ taskId, position }, { channel }) => {
      const streams = attachTask?.(taskId, { position, input: channel.bytes(), signal });
      if (streams === undefined) {
        throw new TaskAccessError("unimplemented", "the task's node runs no one-off commands");
      }
      await serveTerminal(channel, streams);
    },
    stat: async ({ taskId, path }) => {
      const task = await taskAccess(taskId, signal);
      return { stat: await task.stat(path) };
    },
    async *read({ taskId, path }) {
      const task = await taskAccess(taskId, signal);
      yield* task.readArchive(path);
    },
    write: async (request, { upload }) => {
      const task = await taskAccess(request.taskId, signal);
      await task.writeArchive(request.path, upload, request);
    },
  };
}

/** Logs a request. Arguments and variables are left out, because they may contain secrets. */
function logRequest(logger: Logger, request: AccessRequest, managerId: string | undefined): void {
  const { type, taskId } = request;
  if (type === "exec") {
    const { argv, user } = request.command;
    logger.info("running a command in a task", { taskId, managerId, program: argv[0], user });
  } else if (type === "attach") {
    logger.info("connecting a client to a one-off command", { taskId, managerId });
  } else if (type !== "stat") {
    const message = `copying files ${type === "read" ? "from" : "to"} a task`;
    logger.info(message, { taskId, managerId, path: request.path });
  }
}
