import type { Relay } from "@waggle/relay";
import type { Agent } from "@waggle/swarm-agent";
import type { Node, TaskUsage } from "@waggle/swarm-state";
import { sleep, USAGE_POINTS_MAX } from "@waggle/swarm-state/internal";
import { createServer } from "@waggle/swarm-state/calls";
import * as z from "zod";
import { type Clock, timeoutSignal } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { dialNode } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, overNewConnection } from "../../peer/rpc/client.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";

/** Time in which a node must report the CPU and memory of its tasks. It may need two samples. */
const USAGE_RESPONSE_TIMEOUT_MS = 5_000;

/**
 * Delay between a manager's connections for usage reports. Many concurrent handshakes would delay
 * its other work.
 */
const USAGE_DIAL_GAP_MS = 3;

const amount = z.number().nonnegative();
const point = z.object({ cpu: amount, memoryBytes: amount }).nullable();
/** `statusCounts` has the answered requests of the classes 1xx to 5xx. */
const routeCounts = z.object({ id: z.string(), statusCounts: z.array(amount).length(5) });
type RouteCounts = z.output<typeof routeCounts>;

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
  countRequests: {
    request: z.object({ routeIds: z.array(z.string()) }),
    answer: z.array(routeCounts),
  },
};

type Dialer = Pick<NodeNetwork, "dial">;

interface UsageRequest {
  readonly taskIds: readonly string[];
  readonly withHistory: boolean;
}

/**
 * Responds to managers with the CPU and memory of this node's tasks, and with the requests of its
 * routes.
 */
export function serveUsage(
  network: Pick<NodeNetwork, "serve" | "clock">,
  agent: Pick<Agent, "taskUsage">,
  relay: Pick<Relay, "stats">,
): void {
  const measure = async ({ taskIds, withHistory }: UsageRequest) =>
    (await agent.taskUsage(taskIds)).map((usage) => ({
      ...usage,
      history: withHistory ? [...usage.history] : [],
    }));
  const countRequests = async ({ routeIds }: { readonly routeIds: readonly string[] }) => {
    const wanted = new Set(routeIds);
    return ((await relay.stats()).routes ?? [])
      .filter(({ id }) => wanted.has(id))
      .map(({ id, statusCounts }) => ({ id, statusCounts: [...statusCounts] }));
  };
  const server = createServer(USAGE_CALLS, { measure, countRequests }, NodeError);
  network.serve(PROTOCOLS.usage.name, (connection) =>
    serveRpcFor(connection, network.clock, USAGE_RESPONSE_TIMEOUT_MS, server),
  );
}

/** How a manager asks a node. The methods reject with a NodeError. */
export interface UsageClient {
  measure(network: Dialer, node: Node, request: UsageRequest): Promise<readonly TaskUsage[]>;
  /** Routes that have had no request on that node are missing. */
  countRequests(network: Dialer, node: Node, routeIds: readonly string[]): Promise<RouteCounts[]>;
}

export function createUsageClient(clock: Clock): UsageClient {
  let nextDialMs = 0;
  const connect = async (network: Dialer, node: Node) => {
    const waitMs = Math.max(0, nextDialMs - clock.awake());
    if (waitMs > USAGE_RESPONSE_TIMEOUT_MS) {
      throw new NodeError("unavailable", "this manager has too many measurements to make");
    }
    nextDialMs = clock.awake() + waitMs + USAGE_DIAL_GAP_MS;
    await sleep(clock, waitMs);
    const signal = timeoutSignal(clock, USAGE_RESPONSE_TIMEOUT_MS);
    const dial = () => dialNode(network, node, PROTOCOLS.usage.name, { signal });
    return clientOf(USAGE_CALLS, overNewConnection(dial, clock, { signal }));
  };
  return {
    measure: async (network, node, { taskIds, withHistory }) =>
      (await connect(network, node)).measure({ taskIds: [...taskIds], withHistory }).catch(rethrow),
    countRequests: async (network, node, routeIds) =>
      (await connect(network, node)).countRequests({ routeIds: [...routeIds] }).catch(rethrow),
  };
}

function rethrow(cause: unknown): never {
  throw new NodeError("unavailable", "it does not answer", { cause });
}
