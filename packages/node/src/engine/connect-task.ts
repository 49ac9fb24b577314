import { type Task, type TaskAccess, TaskAccessError } from "@waggle/swarm-state";
import { codeOf, messageOf } from "../base/errors.ts";
import { DIAL_TIMEOUT_MS } from "../peer/limits.ts";
import type { DialQueue } from "../peer/network/dial-queue.ts";
import { dialNode } from "../peer/network/dial.ts";
import { type ProtocolName, PROTOCOLS } from "../peer/network/protocols.ts";
import type { NodeState } from "../membership/node-state.ts";
import { createRemotePort } from "../protocols/port-forward/client.ts";
import { createRemoteAccess } from "../protocols/task-access/client.ts";

/**
 * Reaches a task from this manager, on any node.
 * @throws TaskAccessError `unavailable`, `unimplemented`
 */
export function connectTask(
  { member }: NodeState,
  dials: DialQueue,
  task: Task,
  signal: AbortSignal,
): TaskAccess {
  const node = member?.manager?.store.view().get("node", task.nodeId);
  if (member === undefined || node?.description === undefined || node.status.state === "down") {
    throw new TaskAccessError(
      "unavailable",
      `the task's node ${task.nodeId} is down or was removed`,
    );
  }
  const { hostname, engine } = node.description;
  if (engine.features?.includes(PROTOCOLS.taskAccess.name) !== true) {
    const message = `node ${hostname} has a release without exec and cp for tasks: update it`;
    throw new TaskAccessError("unimplemented", message);
  }
  const dial = (protocol: ProtocolName) =>
    dials
      .run(node.id, () => dialNode(member.network, node, protocol, { signal }), signal)
      .catch((cause: unknown) => {
        const isLate = codeOf(cause) === "aborted" && !signal.aborted;
        const why = isLate ? `no answer within ${DIAL_TIMEOUT_MS / 1_000} s` : messageOf(cause);
        const message = `cannot reach the task's node ${hostname}, so nothing changed: ${why}`;
        throw new TaskAccessError("unavailable", message, { cause });
      });
  const taskId = task.id;
  return {
    ...createRemoteAccess({
      taskId,
      signal,
      dial: (request) => dial(PROTOCOLS[request === "attach" ? "oneOff" : "taskAccess"].name),
    }),
    port: (port) => {
      const { name } = PROTOCOLS.portForward;
      if (engine.features?.includes(name) !== true) {
        const message = `node ${hostname} has a release without port forwarding: update it`;
        throw new TaskAccessError("unimplemented", message);
      }
      return createRemotePort({ taskId, port, signal, dial: () => dial(name) });
    },
  };
}
