import type { Agent } from "@waggle/swarm-agent";
import type { Node, TaskUsage } from "@waggle/swarm-state";
import { sleep, USAGE_POINTS_MAX } from "@waggle/swarm-state/internal";
import { createServer } from "@waggle/swarm-state/calls";
import * as z from "zod";
import { type Clock, timeoutSignal } from "../../base/clock.ts";
import { codeOf, NodeError } from "../../base/errors.ts";
import { dialNode } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, overNewConnection } from "../../peer/rpc/client.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";
import { USAGE_ANSWER_MS, USAGE_DIAL_GAP_MS } from "../limits.ts";

const amount = z.number().nonnegative();
const point = z.object({ cpu: amount, memoryBytes: amount }).nullable();

/** The calls of `usage/1`. */
const USAGE_CALLS = {
  measure: {
    request: z.object({ taskIds: z.array(z.string()), withHistory: z.boolean() }),
    answer: z.array(
      z.object({
        taskId: z.string(),
        current: point,
        history: z.array(point).max(USAGE_POINTS_MAX),
      }),
    ),
  },
};

type Dialer = Pick<NodeNetwork, "dial">;

interface UsageRequest {
  readonly taskIds: readonly string[];
  readonly withHistory: boolean;
}

/** Answers managers with the CPU and memory of this node's tasks. */
export function serveUsage(
  network: Pick<NodeNetwork, "serve" | "clock">,
  agent: Pick<Agent, "taskUsage">,
): void {
  const measure = async ({ taskIds, withHistory }: UsageRequest) =>
    (await agent.taskUsage(taskIds)).map((usage) => ({
      ...usage,
      history: withHistory ? [...usage.history] : [],
    }));
  const server = createServer(USAGE_CALLS, { measure }, NodeError);
  network.serve(PROTOCOLS.usage.name, (connection) =>
    serveRpcFor(connection, network.clock, USAGE_ANSWER_MS, server),
  );
}

/** Creates the function with which a manager asks nodes for the CPU and memory of tasks. It rejects with a NodeError. */
export function createUsageClient(
  clock: Clock,
): (network: Dialer, node: Node, request: UsageRequest) => Promise<readonly TaskUsage[]> {
  let nextDialMs = 0;
  return async (network, node, { taskIds, withHistory }) => {
    const waitMs = Math.max(0, nextDialMs - clock.awake());
    if (waitMs > USAGE_ANSWER_MS)
      throw new NodeError("unavailable", "this manager has too many measurements to make");
    nextDialMs = clock.awake() + waitMs + USAGE_DIAL_GAP_MS;
    await sleep(clock, waitMs);
    const signal = timeoutSignal(clock, USAGE_ANSWER_MS);
    const dial = () => dialNode(network, node, PROTOCOLS.usage.name, { signal });
    const client = clientOf(USAGE_CALLS, overNewConnection(dial, clock, { signal }));
    return client.measure({ taskIds: [...taskIds], withHistory }).catch((cause: unknown) => {
      const isOld = codeOf(cause) === "refused";
      const reason = isOld ? "it runs an earlier release" : "it does not answer";
      throw new NodeError("unavailable", reason, { cause });
    });
  };
}
