import { randomInt } from "node:crypto";
import { isIPv6 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { WIREGUARD_PORT_DEFAULT } from "@waggle/host-network";
import type { Finding } from "../../base/finding.ts";
import type { CheckedNode } from "./checked-node.ts";
import { onNode, openPort, RESTART } from "./fixes.ts";
import type { Datagram } from "./messages.ts";

/** One direction between two nodes. */
export interface Direction {
  readonly from: CheckedNode;
  readonly to: CheckedNode;
  readonly vxlanPort: number;
}

/** The result of one check. Without `problem`, it passed. */
interface Outcome {
  readonly check: string;
  readonly what: string;
  readonly problem?: Required<Pick<Finding, "message" | "fix">> | undefined;
  readonly isHarmless?: boolean;
}

/** The usual MTUs of jumbo frames, Ethernet, PPPoE, clouds and VPNs. */
const COMMON_MTUS = [9000, 8896, 1500, 1492, 1460, 1450, 1420, 1400, 1380, 1350, 1280, 1000, 700];
const ENCRYPTION_BYTES = 80;
const DISCARD_PORT = 9;
/** Datagrams are sent once before each of these waits. */
const ROUND_WAITS_MS = [25, 100, 400, 1_500];

/** Sends real packets from one node to the other. Returns one finding for each fault, or one that says what passed. */
export async function checkDirection(direction: Direction): Promise<Finding[]> {
  const subject = `${direction.from.name} -> ${direction.to.name}`;
  const outcomes = (await Promise.all([checkTcp(direction), checkUdp(direction)])).flat();
  const findings = outcomes.flatMap(({ check, problem, isHarmless = false }): Finding[] =>
    problem ? [{ level: isHarmless ? "warning" : "fault", check, subject, ...problem }] : [],
  );
  if (findings.length > 0) return findings;
  const message = outcomes.map(({ what }) => what).join(", ");
  return [{ level: "ok", check: "path", subject, message }];
}

function checkTcp({ from, to }: Direction): Promise<Outcome[]> {
  const check = async (name: string, purpose: string, port: number): Promise<Outcome> => {
    const failure = await from.calls.connect({ host: to.address.host, port });
    const message = `TCP port ${port} (${purpose}) is blocked: ${failure}`;
    const problem = failure === "" ? undefined : { message, fix: openPort(to, "tcp", port) };
    return { check: name, what: `TCP ${port}`, problem };
  };
  const relayPort = to.node.description?.engine.relay?.port ?? 0;
  return Promise.all([
    check("node-port", "the node's port", to.address.port),
    ...(relayPort === 0 ? [] : [check("relay-port", "the relay", relayPort)]),
  ]);
}

async function checkUdp(direction: Direction): Promise<Outcome[]> {
  const { from, to, vxlanPort } = direction;
  const toPort = (port: number, bytes = 0): Datagram => ({
    ...to.address,
    port,
    bytes,
    receiver: "host",
  });
  const gossip: Datagram = { ...to.address, bytes: 0, receiver: "node" };
  const [vxlan, wireGuard] = [toPort(vxlanPort), toPort(WIREGUARD_PORT_DEFAULT)];
  const hasOverlay = [from, to].every(({ facts }) => facts.noOverlay === undefined);
  const canEncrypt =
    hasOverlay && [from, to].every(({ facts }) => facts.noEncryption === undefined);
  const shared = to.networks.filter(
    ({ network: { id } }) => id in to.facts.mtus && id in from.facts.mtus,
  );
  const tunnels = shared.map(({ network, address: host }) => {
    const datagram: Datagram = { host, port: DISCARD_PORT, bytes: 0, receiver: "tunnel" };
    return { spec: network.spec, datagram };
  });
  const sizes = hasOverlay ? packetSizes(direction).map((bytes) => toPort(vxlanPort, bytes)) : [];
  const arrived = await exchange(direction, [
    gossip,
    ...(hasOverlay ? [vxlan] : []),
    ...(canEncrypt ? [wireGuard] : []),
    ...sizes,
    ...tunnels.map(({ datagram }) => datagram),
  ]);
  const ofPort = (check: string, purpose: string, probe: Datagram): Outcome => {
    const message = `UDP port ${probe.port} (${purpose}) is blocked`;
    const problem = { message, fix: openPort(to, "udp", probe.port) };
    return { check, what: `UDP ${probe.port}`, problem: arrived.has(probe) ? undefined : problem };
  };
  const outcomes = [ofPort("gossip-port", "the node's port, for gossip", gossip)];
  if (hasOverlay) outcomes.push(ofPort("vxlan-port", "VXLAN, for overlay networks", vxlan));
  if (canEncrypt) {
    const isHarmless = !tunnels.some(({ spec }) => spec.encrypted === true);
    const outcome = ofPort("wireguard-port", "WireGuard, for encrypted networks", wireGuard);
    outcomes.push({ ...outcome, isHarmless });
  }
  if (arrived.has(vxlan)) outcomes.push(judgeSizes(direction, sizes, arrived));
  for (const { spec, datagram } of tunnels) {
    // A blocked port explains it already.
    if (!arrived.has(spec.encrypted === true ? wireGuard : vxlan)) continue;
    outcomes.push(judgeTunnel(direction, spec.name, arrived.has(datagram)));
  }
  return outcomes;
}

/** The largest packet that the tunnels send between these nodes, and then smaller sizes. */
function packetSizes({ from, to }: Direction): number[] {
  const ofNetworks = to.networks.flatMap(({ network: { id, spec } }) => {
    const mtu = id in to.facts.mtus ? from.facts.mtus[id] : undefined;
    return mtu === undefined ? [] : [mtu + (spec.encrypted === true ? ENCRYPTION_BYTES : 0)];
  });
  const ofNodes = [from, to].map(({ node }) => node.description?.overlayMtu ?? 1_450);
  const mtu = ofNetworks.length > 0 ? Math.max(...ofNetworks) : Math.min(...ofNodes);
  const largest = Math.min(mtu + (isIPv6(to.address.host) ? 70 : 50), 65_535);
  return [largest, ...COMMON_MTUS.filter((size) => size < largest)];
}

function judgeSizes(
  { from }: Direction,
  sizes: readonly Datagram[],
  arrived: ReadonlySet<Datagram>,
): Outcome {
  const needed = sizes[0]?.bytes;
  const fitting = sizes.find((size) => arrived.has(size))?.bytes ?? 576;
  const command = `ip link set ${from.facts.device ?? "DEVICE"} mtu ${fitting}`;
  const problem = {
    message: `packets of ${needed} bytes are lost, and those of ${fitting} arrive: the MTU is too large, so large responses hang`,
    fix: onNode(from, `${command} && ${RESTART}`),
  };
  return { check: "mtu", what: `MTU ${needed}`, problem: fitting === needed ? undefined : problem };
}

function judgeTunnel({ from, to }: Direction, network: string, hasArrived: boolean): Outcome {
  const problem = {
    message: `the port is open, but packets of the network ${network} do not arrive`,
    fix: `read the logs of both nodes. Some virtual network cards need this on ${from.name} and ${to.name}: ethtool -K ${from.facts.device ?? "DEVICE"} tx-checksum-ip-generic off`,
  };
  return { check: "tunnel", what: `network ${network}`, problem: hasArrived ? undefined : problem };
}

/** Repeats the datagrams until all have arrived, or for two seconds. Returns those that did. */
async function exchange(
  { from, to }: Direction,
  datagrams: Datagram[],
): Promise<ReadonlySet<Datagram>> {
  const probes = { token: randomInt(2 ** 32), datagrams };
  await to.calls.expect(probes);
  let arrived: readonly boolean[] = [];
  for (const waitMs of ROUND_WAITS_MS) {
    await from.calls.send(probes);
    await sleep(waitMs);
    arrived = await to.calls.arrived(null);
    if (arrived.every(Boolean)) break;
  }
  return new Set(datagrams.filter((_, index) => arrived[index] === true));
}
