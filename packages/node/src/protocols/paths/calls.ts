// The diagnosis of an overlay path. The receiver's kernel counts the probes, so a slow process
// cannot look like a lost packet.
import { randomInt } from "node:crypto";
import { createServer, type Handlers } from "@waggle/swarm-state/calls";
import { sleep } from "@waggle/swarm-state/internal";
import type { Address, Connection } from "@waggle/transport";
import * as z from "zod";
import { timeoutSignal } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, RpcClient } from "../../peer/rpc/client.ts";
import { serveRpc } from "../../peer/rpc/server.ts";
import type { OverlayPath } from "../../task-networks/overlay/used-paths.ts";
import { DISCARD_PORT, expectDatagrams, sendDatagrams } from "../doctor/datagram-probes.ts";
import type { Datagrams } from "../doctor/messages.ts";
import type { PacketCounters } from "../doctor/packet-counters.ts";
import { PATH_PROBE_WAITS_MS } from "./limits.ts";

/** Timeout for the diagnosis of an overlay path. After it, the state of the path is unknown. */
const PATH_DIAGNOSIS_MS = 15_000;

/** The calls of `paths/1`. */
const PATH_CALLS = {
  /** Starts to count the probes, until the connection ends. Allowed once for each connection. */
  expect: { request: z.object({ networkId: z.string().max(64), token: z.uint32() }) },
  arrived: { answer: z.object({ small: z.boolean(), large: z.boolean() }) },
} as const;

function probesOf(token: number, host: string, mtu: number): Datagrams {
  const small = { host, port: DISCARD_PORT, bytes: 0, receiver: "tunnel" } as const;
  return { token, datagrams: [small, { ...small, bytes: mtu }] };
}

/**
 * Counts the probes of another node.
 * @param requirePath - Rejects unless this node has set up its end of the path to the caller.
 */
export async function serveDiagnosis(
  connection: Connection,
  network: NodeNetwork,
  requirePath: (networkId: string) => Promise<OverlayPath>,
): Promise<void> {
  let counters: Promise<PacketCounters> | undefined;
  const handlers: Handlers<typeof PATH_CALLS> = {
    expect: async ({ networkId, token }) => {
      if (counters !== undefined) throw new NodeError("unavailable", "it counts probes already");
      counters = requirePath(networkId).then(({ ownAddress }) =>
        expectDatagrams(network, probesOf(token, ownAddress, 0)),
      );
      await counters;
    },
    arrived: async () => {
      const [small = false, large = false] = (await (await counters)?.read()) ?? [];
      return { small, large };
    },
  };
  const cancel = network.clock.setTimer(PATH_DIAGNOSIS_MS, () => connection.destroy(), {
    ref: false,
  });
  await serveRpc(connection, createServer(PATH_CALLS, handlers, NodeError));
  cancel();
  await (await counters?.catch(() => undefined))?.remove();
}

/**
 * Sends probes through a path, and asks the node at its end which of them have arrived. Rejects if
 * that node is slow, or is not ready.
 */
export async function requestDiagnosis(
  network: NodeNetwork,
  nodeAddress: Address,
  { nodeId, networkId, address, ownAddress }: OverlayPath,
  mtu: number,
): Promise<"open" | "mtu" | "blocked"> {
  const signal = timeoutSignal(network.clock, PATH_DIAGNOSIS_MS);
  const connection = await network.dial(nodeAddress, PROTOCOLS.paths.name, { nodeId, signal });
  const rpc = new RpcClient(() => Promise.resolve(connection), network.clock);
  const calls = clientOf(PATH_CALLS, (method, params) => rpc.call(method, params, { signal }));
  try {
    const token = randomInt(2 ** 32);
    await calls.expect({ networkId, token });
    for (const waitMs of PATH_PROBE_WAITS_MS) {
      await sendDatagrams(network, ownAddress, probesOf(token, address, mtu));
      await sleep(network.clock, waitMs, signal);
    }
    const { small, large } = await calls.arrived(null);
    if (large) return "open";
    return small ? "mtu" : "blocked";
  } finally {
    rpc.close();
  }
}
