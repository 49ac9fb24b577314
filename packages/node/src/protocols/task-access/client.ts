import { type ExecOutput, type TaskAccess, TaskAccessError } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { ChannelErrors } from "../../peer/streams/channel.ts";
import { StreamClient } from "../../peer/streams/client.ts";
import { ACCESS_RESPONSE_FORMAT, ACCESS_CALLS, type AccessRequest } from "./calls.ts";
import { joinTerminal } from "./terminal.ts";

export interface RemoteAccessOptions {
  readonly taskId: string;
  /** Connects to the task's node. */
  readonly dial: (request: AccessRequest["type"]) => Promise<Connection>;
  /** Closes all connections. */
  readonly signal: AbortSignal;
}

const errors: ChannelErrors = {
  lost: (cause) =>
    new TaskAccessError(
      "unavailable",
      "the connection to the task's node was lost: a command may still run, and a copy may be incomplete",
      { cause },
    ),
  invalid: (cause) =>
    new TaskAccessError("failed", "another node sent an invalid message for exec or cp", { cause }),
};

/** Runs commands and copies files on the node of a task, with a connection for each call. */
export function createRemoteAccess({ taskId, dial, signal }: RemoteAccessOptions): TaskAccess {
  const protocol = { calls: ACCESS_CALLS, format: ACCESS_RESPONSE_FORMAT };
  const node = new StreamClient(protocol, { dial, signal, errors });
  return {
    exec: async (command, input) => {
      const call = await node.open({ type: "exec", taskId, command });
      const streams = await joinTerminal(call, command.stdin ? input : undefined);
      return { ...streams, exitCode: async () => (await call.readResponse()).exitCode };
    },
    attach: async (position, input) => {
      const call = await node.open({ type: "attach", taskId, position });
      const streams = await joinTerminal(call, input);
      /** Fails unless the node confirms that the output is complete. */
      async function* wholeOutput(): AsyncGenerator<ExecOutput> {
        yield* streams.output;
        await call.readResponse();
      }
      return { ...streams, output: wholeOutput() };
    },
    stat: async (path) => (await node.call({ type: "stat", taskId, path })).stat,
    readArchive: (path) => node.download({ type: "read", taskId, path }),
    writeArchive: (path, upload, options) =>
      node.call({ type: "write", taskId, path, ...options }, { upload }).catch(rethrow),
  };
}

/**
 * Rethrows as a `TaskAccessError`. Any other error comes from a failed upload, which has closed the
 * connection.
 */
function rethrow(error: unknown): never {
  throw error instanceof TaskAccessError ? error : errors.lost(error);
}
