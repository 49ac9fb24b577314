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
 * @throws TaskAccessError `unavailable`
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
  const { hostname } = node.description;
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
    port: (port) =>
      createRemotePort({ taskId, port, signal, dial: () => dial(PROTOCOLS.portForward.name) }),
  };
}
