import { networkInterfaces } from "node:os";
import { createServer, type Handlers, type RequestOf } from "@waggle/swarm-state/calls";
import type { Connection } from "@waggle/transport";
import { messageOf, NodeError } from "../../base/errors.ts";
import type { Platform } from "../../base/platform.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { serveRpc } from "../../peer/rpc/server.ts";
import type { NodeNetworks } from "../../task-networks/overlay/node-networks.ts";
import { DOCTOR_PROBES_MAX } from "../limits.ts";
import { expectDatagrams, sendDatagrams } from "./datagram-probes.ts";
import { probeAsMember } from "./member-probe.ts";
import { DOCTOR_CALLS, type DoctorFacts } from "./messages.ts";
import type { PacketCounters } from "./packet-counters.ts";
import { type OnUnreadable, readFirewall } from "./read-firewall.ts";
import { isMissingProgram, runProgram } from "./run-program.ts";
import { tryConnect } from "./try-connect.ts";

/** Characters of an error in a finding. */
const CAUSE_LENGTH_MAX = 300;

/** The parts of a node that are checked. */
export interface ProbedNode {
  /** The address of its interface towards other nodes. */
  readonly host: string;
  readonly platform: Platform;
  readonly network: NodeNetwork;
  readonly containerNetworks: NodeNetworks;
}

/**
 * Handles the calls of a manager's `doctor network`. Leaves nothing behind when the connection
 * ends.
 */
export async function serveProbes(connection: Connection, node: ProbedNode): Promise<void> {
  let expected: Promise<PacketCounters> | undefined;
  const forget = async (): Promise<void> => {
    await (await expected?.catch(() => undefined))?.remove();
  };
  const handlers: Handlers<typeof DOCTOR_CALLS> = {
    describe: (request) => describe(node, request),
    probeAsMember: async ({ network, outside }) => {
      const [found] = await node.containerNetworks.networksAt([network]);
      if (found === undefined) throw new NodeError("unavailable", "it has no overlay networks");
      return probeAsMember(found, outside);
    },
    connect: tryConnect,
    expect: async (datagrams) => {
      expected = forget().then(() => expectDatagrams(node.network, datagrams));
      await expected;
    },
    send: (datagrams) => sendDatagrams(node.network, node.host, datagrams),
    arrived: async () => (await expected)?.read() ?? [],
  };
  await serveRpc(connection, createServer(DOCTOR_CALLS, handlers, NodeError));
  await forget();
}

async function describe(
  { host, platform, containerNetworks }: ProbedNode,
  { networks, peer }: RequestOf<typeof DOCTOR_CALLS.describe>,
): Promise<DoctorFacts> {
  const { noOverlay, noEncryption, missingForEncryption, portProblems } =
    containerNetworks.diagnose();
  const mtus: DoctorFacts["mtus"] = {};
  for (const network of networks) {
    const [found] = await containerNetworks.networksAt([network]).catch(() => []);
    if (found !== undefined) mtus[network.networkId] = found.mtu;
  }
  const [device] =
    Object.entries(networkInterfaces()).find(([, addresses = []]) =>
      addresses.some(({ address }) => address === host),
    ) ?? [];
  const unreadable: NonNullable<DoctorFacts["unreadable"]> = [];
  const onUnreadable: OnUnreadable = (what, error) =>
    unreadable.push({ what, cause: messageOf(error).slice(0, CAUSE_LENGTH_MAX) });
  const tasks = networks.map(({ address }) => address);
  const firewall = await readFirewall({ peer, tasks }, onUnreadable);
  const hasConntrack = await runProgram("conntrack", ["--version"]).then(
    () => true,
    (error: unknown) => {
      if (isMissingProgram(error)) return false;
      onUnreadable("the version of conntrack", error);
      return true;
    },
  );
  return {
    noOverlay,
    noEncryption,
    missingForEncryption,
    hasConntrack,
    portProblems: portProblems.slice(0, DOCTOR_PROBES_MAX),
    routes: [...(platform.hostNetwork.routes().hostRoutes ?? [])],
    device,
    localAddress: host,
    mtus,
    firewall,
    unreadable: unreadable.slice(0, DOCTOR_PROBES_MAX),
  };
}
