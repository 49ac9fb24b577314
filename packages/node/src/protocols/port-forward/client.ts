import { withPeriodicGc } from "@waggle/swarm-agent/internal";
import { TaskAccessError, type TaskPort } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { ChannelErrors } from "../../peer/streams/channel.ts";
import { StreamClient } from "../../peer/streams/client.ts";
import { startedMessage } from "../task-access/terminal.ts";
import { FORWARD_PROTOCOL } from "./calls.ts";

export interface RemotePortOptions {
  readonly taskId: string;
  readonly port: number;
  /** Connects to the task's node. */
  readonly dial: () => Promise<Connection>;
  /** Closes all connections. */
  readonly signal: AbortSignal;
}

const errors: ChannelErrors = {
  lost: (cause) =>
    new TaskAccessError("unavailable", "the task has reset the connection, or its node was lost", {
      cause,
    }),
  invalid: (cause) =>
    new TaskAccessError("failed", "another node sent an invalid message for a port", { cause }),
};

/** A port of a task on any node. */
export function createRemotePort({ dial, signal, ...target }: RemotePortOptions): TaskPort {
  const node = new StreamClient(FORWARD_PROTOCOL, { dial, signal, errors });
  return {
    check: () => node.call({ type: "check", ...target }),
    connect: async () => {
      const call = await node.open({ type: "connect", ...target });
      await call.nextMessage(startedMessage);
      return {
        output: withPeriodicGc(call.channel.bytes()),
        send: (input) => {
          const answer = call.readResponse();
          return Promise.race([answer, call.upload(withPeriodicGc(input)).then(() => answer)]);
        },
      };
    },
  };
}
