import { networkInterfaces } from "node:os";
import type { Connection } from "@waggle/transport";
import type { Platform } from "../../base/platform.ts";
import type { NodeNetworks } from "../../task-networks/overlay/node-networks.ts";
import { NodeError } from "../../base/errors.ts";
import { DOCTOR_PROBES_MAX } from "../limits.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { serveRpc } from "../../peer/rpc/server.ts";
import { expectDatagrams, sendDatagrams } from "./datagram-probes.ts";
import { probeAsMember } from "./member-probe.ts";
import { CALLS, type Facts, type Method, type Params } from "./messages.ts";
import type { PacketCounters } from "./packet-counters.ts";
import { readFirewall } from "./read-firewall.ts";
import { runProgram } from "./run-program.ts";
import { tryConnect } from "./try-connect.ts";

/** The parts of a node that are checked. */
export interface ProbedNode {
  /** Its advertised address, without port. */
  readonly host: string;
  readonly platform: Platform;
  readonly network: NodeNetwork;
  readonly containerNetworks: NodeNetworks;
}

/** Answers the calls of a manager's `doctor network`. Leaves nothing behind when the connection ends. */
export async function serveProbes(connection: Connection, node: ProbedNode): Promise<void> {
  let expected: Promise<PacketCounters> | undefined;
  const forget = async (): Promise<void> => {
    await (await expected?.catch(() => undefined))?.remove();
  };
  await serveRpc(connection, async (method, params) => {
    switch (method as Method) {
      case "describe":
        return describe(node, CALLS.describe.params.parse(params));
      case "probeAsMember": {
        const { network, outside } = CALLS.probeAsMember.params.parse(params);
        const [found] = await node.containerNetworks.networksAt([network]);
        if (found === undefined) throw new NodeError("unavailable", "it has no overlay networks");
        return probeAsMember(found, outside);
      }
      case "connect":
        return tryConnect(CALLS.connect.params.parse(params));
      case "expect": {
        const datagrams = CALLS.expect.params.parse(params);
        expected = forget().then(() => expectDatagrams(node.network, datagrams));
        await expected;
        return null;
      }
      case "send":
        return sendDatagrams(node.network, CALLS.send.params.parse(params));
      case "arrived":
        return (await expected)?.read() ?? [];
      default:
        throw new NodeError("invalid-argument", `this node does not know the probe ${method}`);
    }
  });
  await forget();
}

async function describe(
  { host, platform, containerNetworks }: ProbedNode,
  { networks }: Params<"describe">,
): Promise<Facts> {
  const { noOverlay, noEncryption, portProblems } = containerNetworks.diagnose();
  const mtus: Facts["mtus"] = {};
  for (const network of networks) {
    const [found] = await containerNetworks.networksAt([network]).catch(() => []);
    if (found !== undefined) mtus[network.networkId] = found.mtu;
  }
  const [device] =
    Object.entries(networkInterfaces()).find(([, addresses = []]) =>
      addresses.some(({ address }) => address === host),
    ) ?? [];
  return {
    noOverlay,
    noEncryption,
    hasConntrack: (await runProgram("conntrack", ["--version"]).catch(() => "")) !== "",
    portProblems: portProblems.slice(0, DOCTOR_PROBES_MAX),
    routes: [...(platform.hostNetwork.routes().hostRoutes ?? [])],
    device,
    mtus,
    firewall: await readFirewall(),
  };
}
