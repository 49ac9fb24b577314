import type { Agent } from "@waggle/swarm-agent";
import type { DiskMeter } from "@waggle/swarm-agent/internal";
import {
  type NodeDataAccess,
  type DiskReport,
  type Node,
  TaskAccessError,
} from "@waggle/swarm-state";
import { isVolumeName } from "@waggle/swarm-state/internal";
import { createServer } from "@waggle/swarm-state/calls";
import * as z from "zod";
import { timeoutSignal } from "../../base/clock.ts";
import { codeOf, messageOf, NodeError } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import { dialNode } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, overNewConnection } from "../../peer/rpc/client.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";

/** Time for a node to measure or delete a volume. The manager may set a shorter deadline. */
const DATA_RESPONSE_TIMEOUT_MS = 300_000;
/** Time for a node to report its disks. It responds with what it has counted by then. */
const DISK_REPORT_MS = 25_000;

/** The largest timestamp that `Date` supports. */
const DATE_MS_MAX = 8.64e15;

const name = z.string().refine(isVolumeName);
const amount = z.number().nonnegative();
const diskSpaceSchema = z.object({
  totalBytes: amount,
  freeBytes: amount,
  totalInodes: amount,
  freeInodes: amount,
});
const use = z.object({
  kind: z.string(),
  name: z.string().optional(),
  mountPoint: z.string().optional(),
  bytes: amount.optional(),
});

/** The calls of `data/1`. */
const DATA_CALLS = {
  measure: {
    request: z.object({ place: z.union([name, z.string().startsWith("/")]) }),
    answer: z.object({
      facts: z
        .object({
          isEmpty: z.boolean().optional(),
          bytes: z.number().nonnegative().optional(),
          changedAtMs: z.number().nonnegative().max(DATE_MS_MAX).optional(),
        })
        .optional(),
    }),
  },
  remove: { request: z.object({ name }), answer: z.object({}) },
  disks: {
    request: z.object({}),
    answer: z.object({
      disks: z
        .array(
          z.object({
            mountPoint: z.string(),
            room: diskSpaceSchema.optional(),
            isReadOnly: z.boolean().optional(),
          }),
        )
        .readonly(),
      uses: z.array(use).readonly(),
      warnings: z.array(z.string()).readonly(),
    }),
  },
};

/** Lets managers measure the disks, volumes and paths of this node, and delete its volumes. */
export function serveData(
  network: Pick<NodeNetwork, "serve" | "clock">,
  agent: Pick<Agent, "dataAccess">,
  logger: Logger,
  meter: Pick<DiskMeter, "report">,
): void {
  const open = (): Promise<NodeDataAccess> =>
    agent.dataAccess({ signal: new AbortController().signal });
  const server = createServer(
    DATA_CALLS,
    {
      measure: async ({ place }) => ({ facts: await (await open()).measure(place) }),
      disks: () => meter.report(),
      remove: async (request) => {
        logger.info("volume access", { action: "remove", volume: request.name });
        await (await open()).remove(request.name);
        return {};
      },
    },
    NodeError,
  );
  network.serve(PROTOCOLS.data.name, (connection) =>
    serveRpcFor(connection, network.clock, DATA_RESPONSE_TIMEOUT_MS, server),
  );
}

/** Reaches the data of a node from this manager, with a connection for each call. */
export function connectData(
  network: Pick<NodeNetwork, "dial" | "clock">,
  node: Node,
  signal: AbortSignal,
): NodeDataAccess {
  const dial = () => dialNode(network, node, PROTOCOLS.data.name, { signal });
  const send = overNewConnection(dial, network.clock, {
    signal,
    timeoutMs: DATA_RESPONSE_TIMEOUT_MS,
  });
  const client = clientOf(DATA_CALLS, send);
  return {
    measure: async (place) => (await client.measure({ place }).catch(rethrow)).facts,
    remove: async (name) => {
      await client.remove({ name }).catch(rethrow);
    },
  };
}

/** Fetches a node's disks and their usage. @throws TaskAccessError */
export function fetchDiskReport(
  network: Pick<NodeNetwork, "dial" | "clock">,
  node: Node,
): Promise<DiskReport> {
  const signal = timeoutSignal(network.clock, DISK_REPORT_MS);
  const dial = () => dialNode(network, node, PROTOCOLS.data.name, { signal });
  const send = overNewConnection(dial, network.clock, { timeoutMs: DISK_REPORT_MS });
  return clientOf(DATA_CALLS, send).disks({}).catch(rethrow);
}

function rethrow(cause: unknown): never {
  const code = codeOf(cause);
  throw new TaskAccessError(code === "failed" ? code : "unavailable", messageOf(cause), { cause });
}
