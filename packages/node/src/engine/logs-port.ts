import type { EnginePorts, LogLine, LogOptions } from "@waggle/engine-api";
import { hasEnded, type Node, type Task } from "@waggle/swarm-state";
import { taskStateRank } from "@waggle/swarm-state/internal";
import type { NodeContext } from "../base/context.ts";
import { codeOf, NodeError } from "../base/errors.ts";
import type { NodeState } from "../membership/node-state.ts";
import { dialNode } from "../peer/network/dial.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { ignoreAbsentTask, readTaskLogs } from "../protocols/logs/client.ts";
import { createDialPacer } from "../protocols/logs/dial-pacer.ts";
import { NodeDialer } from "../protocols/logs/node-dialer.ts";
import { readResumed, type TaskFacts } from "../protocols/logs/resume.ts";

/** Reads logs from the nodes that have them. */
export function createLogsPort(
  { platform }: NodeContext,
  state: NodeState,
  network: () => NodeNetwork,
): EnginePorts["logs"] {
  const { clock } = platform;
  const untilTurn = createDialPacer(clock);
  const dialer = new NodeDialer(untilTurn);
  const dial = (nodeId: string, signal: AbortSignal) => {
    const connect = () => {
      const node = findNode(state, nodeId);
      if (node instanceof NodeError) throw node;
      return dialNode(network(), node, PROTOCOLS.logs.name, { signal }).catch((cause: unknown) => {
        if (codeOf(cause) !== "aborted") throw cause;
        throw new NodeError("unavailable", "it does not answer", { cause });
      });
    };
    return dialer.dial(nodeId, connect, signal);
  };
  const read = (task: Task, options: LogOptions): AsyncIterable<readonly LogLine[]> => {
    const { stdout, stderr, follow, text, readAheadBytes } = options;
    let { onBacklog } = options;
    return readResumed({
      ...options,
      clock,
      facts: () => factsOf(state, task),
      async *open(range, { signal, onConnected }) {
        const connect = async () => {
          const connection = await dial(task.nodeId, signal);
          onConnected();
          return connection;
        };
        for await (const lines of readTaskLogs(
          connect,
          { taskId: task.id, stdout, stderr, follow, text, ...range },
          { signal, readAheadBytes, onBacklog },
        )) {
          // Later connections continue the same backlog.
          onBacklog = undefined;
          yield lines;
        }
      },
    });
  };
  return {
    taskLogs: (task, options) =>
      ignoreAbsentTask(read(task, options), () => {
        const view = state.member?.manager?.store.view();
        const isAbsent = view !== undefined && view.get("task", task.id) === undefined;
        return isAbsent || (!options.follow && isNew(task));
      }),
    ofNode: async (node) => {
      const { connectLogs } = await platform.load(import("../protocols/logs/search-calls.ts"));
      await untilTurn();
      return connectLogs(network(), node);
    },
  };
}

/** Returns the node, or the reason why it cannot be dialed. */
function findNode(state: NodeState, id: string): Node | NodeError {
  const node = state.member?.manager?.store.view().get("node", id);
  if (node?.description !== undefined && node.status.state !== "down") return node;
  const reason = node?.description === undefined ? "" : ": it is down";
  return new NodeError("unavailable", `node ${id} is not available${reason}`);
}

function factsOf(state: NodeState, { id, nodeId, serviceId }: Task): TaskFacts {
  const view = state.member?.manager?.store.view();
  const task = view?.get("task", id);
  const node = findNode(state, nodeId);
  return {
    nodeProblem: node instanceof NodeError ? node : undefined,
    isNew: task !== undefined && isNew(task),
    hasEnded: task === undefined || hasEnded(task),
    isWanted: task?.mayStay === true || task?.desiredState === "running",
    isRemoved:
      task === undefined ||
      task.desiredState === "remove" ||
      view?.get("service", serviceId) === undefined ||
      view.get("node", nodeId) === undefined,
  };
}

function isNew({ status }: Task): boolean {
  return taskStateRank(status.state) <= taskStateRank("assigned");
}
