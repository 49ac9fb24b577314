import { randomInt } from "node:crypto";
import { isIP, isIPv6 } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { WIREGUARD_PORT_DEFAULT } from "@waggle/host-network";
import type { NetworkSpec } from "@waggle/swarm-state";
import type { Finding } from "../../base/finding.ts";
import type { CheckedNode } from "./checked-node.ts";
import { DISCARD_PORT } from "./datagram-probes.ts";
import { onNode, pathFix, portFix, tunnelFix, iptablesTunnelFix, RESTART } from "./fixes.ts";
import type { Datagram } from "./messages.ts";

/** One direction between two nodes. */
export interface Direction {
  readonly from: CheckedNode;
  readonly to: CheckedNode;
  readonly vxlanPort: number;
  /** Whether the swarm encrypts all networks. */
  readonly encryptsAll: boolean;
}

/** The result of one check. Without `problem`, it passed. */
interface CheckResult {
  readonly check: string;
  readonly what: string;
  readonly problem?: Required<Pick<Finding, "message" | "fix">> | undefined;
  readonly isHarmless?: boolean;
}

type ArrivedDatagrams = ReadonlySet<Datagram>;

const UDP_PURPOSES = {
  "gossip-port": "the node's port, for gossip",
  "vxlan-port": "VXLAN, for overlay networks",
  "wireguard-port": "WireGuard, for encrypted networks",
};

/** The usual MTUs of jumbo frames, Ethernet, PPPoE, clouds and VPNs. */
const COMMON_MTUS = [9000, 8896, 1500, 1492, 1460, 1450, 1420, 1400, 1380, 1350, 1280, 1000, 700];
const ENCRYPTION_BYTES = 80;
/** Datagrams are sent once before each of these waits. */
const ROUND_WAITS_MS = [25, 100, 400, 1_500];

/**
 * Sends real packets from one node to the other. Returns one finding for each fault, or one that
 * says what passed.
 */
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

function haveOverlay({ from, to }: Direction): boolean {
  return [from, to].every(({ facts }) => facts.noOverlay === undefined);
}

function checkTcp(direction: Direction): Promise<CheckResult[]> {
  const { from, to } = direction;
  const check = async (name: string, purpose: string, port: number): Promise<CheckResult> => {
    const failure = await from.calls.connect({ host: to.address.host, port });
    const message = `TCP port ${port} (${purpose}) is blocked: ${failure}`;
    const problem =
      failure === "" ? undefined : { message, fix: portFix(to, "tcp", port, from.address.host) };
    // Nodes with overlay networks send no task's traffic through their relays' port.
    const isHarmless = name === "relay-port" && haveOverlay(direction);
    return { check: name, what: `TCP ${port}`, problem, isHarmless };
  };
  const relayPort = to.node.description?.engine.relay?.port ?? 0;
  return Promise.all([
    check("node-port", "the node's port", to.address.port),
    ...(relayPort === 0
      ? []
      : [check("relay-port", "the relay, for nodes without overlay networks", relayPort)]),
  ]);
}

/** The datagrams for one UDP port. */
interface PortProbes {
  /** Counted after the firewall of the receiving node. */
  readonly inside: Datagram;
  /** Counted before that firewall. */
  readonly outside: Datagram;
}

function probesOf({ to }: Direction, port: number, receiver: "node" | "host"): PortProbes {
  const inside = { ...to.address, port, bytes: 0, receiver };
  return { inside, outside: { ...inside, receiver: "tunnel" } };
}

async function checkUdp(direction: Direction): Promise<CheckResult[]> {
  const { from, to, vxlanPort, encryptsAll } = direction;
  const gossip = probesOf(direction, to.address.port, "node");
  if (!haveOverlay(direction)) {
    return [
      evaluatePort(direction, "gossip-port", gossip, await exchange(direction, [gossip.inside])),
    ];
  }
  const vxlan = probesOf(direction, vxlanPort, "host");
  const wireGuard = probesOf(direction, WIREGUARD_PORT_DEFAULT, "host");
  const canEncrypt = [from, to].every(({ facts }) => facts.noEncryption === undefined);
  const tunnels = tunnelProbes(direction);
  const carrier = (encryptsAll ? wireGuard : vxlan).inside;
  const sizes = packetSizes(direction).map((bytes) => ({ ...carrier, bytes }));
  // WireGuard knows a node by its key, and VXLAN by its address.
  const needsSource = !encryptsAll && isIP(from.facts.localAddress) === isIP(to.address.host);
  const fromOwn = { ...vxlan.inside, source: from.address.host };
  const ports = [gossip, vxlan, ...(canEncrypt ? [wireGuard] : [])];
  const arrived = await exchange(direction, [
    ...ports.flatMap(({ inside, outside }) => [inside, outside]),
    ...(needsSource ? [fromOwn] : []),
    ...sizes,
    ...tunnels.map(({ datagram }) => datagram),
  ]);
  const outcomes = [evaluatePort(direction, "gossip-port", gossip, arrived)];
  const isVxlanOpen = arrived.has(vxlan.inside);
  const isBlockedInside =
    !isVxlanOpen &&
    arrived.has(vxlan.outside) &&
    !tunnels.some(({ datagram }) => arrived.has(datagram));
  if (!encryptsAll || isVxlanOpen) {
    outcomes.push(evaluatePort(direction, "vxlan-port", vxlan, arrived));
  }
  // Without a tunnel to try, a rule for the devices of WireGuard may allow the port.
  else if (isBlockedInside) {
    outcomes.push({ ...blockedInside(direction), isHarmless: tunnels.length === 0 });
  }
  if (encryptsAll && tunnels.length === 0 && !isBlockedInside) {
    outcomes.push(untriedTunnel(direction));
  }
  if (canEncrypt) {
    const isHarmless = !encryptsAll && !tunnels.some(({ spec }) => spec.encrypted === true);
    outcomes.push({ ...evaluatePort(direction, "wireguard-port", wireGuard, arrived), isHarmless });
  }
  const hasOtherSource = needsSource && isVxlanOpen && !arrived.has(fromOwn);
  if (hasOtherSource) outcomes.push(otherSource(direction));
  if (arrived.has(carrier)) outcomes.push(evaluateMtu(direction, sizes, arrived));
  // An earlier finding explains why the other tunnels fail.
  const shouldWork = ({ encrypted }: NetworkSpec): boolean =>
    encrypted === true
      ? arrived.has(wireGuard.inside) && !isBlockedInside
      : isVxlanOpen && !hasOtherSource;
  for (const { spec, datagram } of tunnels) {
    if (shouldWork(spec)) outcomes.push(evaluateTunnel(direction, spec, arrived.has(datagram)));
  }
  return outcomes;
}

/** A datagram for each network that both nodes have set up. */
function tunnelProbes({ from, to }: Direction): { spec: NetworkSpec; datagram: Datagram }[] {
  return to.networks
    .filter(({ network: { id } }) => id in to.facts.mtus && id in from.facts.mtus)
    .map(({ network: { spec }, address: host }) => ({
      spec,
      datagram: { host, port: DISCARD_PORT, bytes: 0, receiver: "tunnel" },
    }));
}

function evaluatePort(
  direction: Direction,
  check: keyof typeof UDP_PURPOSES,
  { inside, outside }: PortProbes,
  arrived: ArrivedDatagrams,
): CheckResult {
  const { from, to } = direction;
  const { port } = inside;
  const nameOf = ({ name, address }: CheckedNode): string => `${name} (${address.host})`;
  // Only nodes with overlay networks count packets before their firewall.
  const fix =
    haveOverlay(direction) && !arrived.has(outside)
      ? pathFix(nameOf(from), nameOf(to), "udp", port)
      : portFix(to, "udp", port, from.address.host);
  const problem = { message: `UDP port ${port} (${UDP_PURPOSES[check]}) is blocked`, fix };
  return { check, what: `UDP ${port}`, problem: arrived.has(inside) ? undefined : problem };
}

/**
 * The result for a host firewall that blocks VXLAN inside WireGuard. Decrypted packets traverse
 * that firewall too.
 */
function blockedInside({ to, vxlanPort }: Direction): CheckResult {
  const message = `the firewall of ${to.name} blocks UDP port ${vxlanPort}. Encrypted networks need that port over IPv6 on its devices wgle-*`;
  const problem = {
    message,
    fix: tunnelFix(to, vxlanPort) ?? iptablesTunnelFix(to, vxlanPort),
  };
  return { check: "vxlan-port", what: `UDP ${vxlanPort}`, problem };
}

/** The result while the nodes share no network, so that only the rules can be judged. */
function untriedTunnel({ to, vxlanPort }: Direction): CheckResult {
  const lacksRule = to.firewall?.chains.some(
    ({ family, hook, lacksTunnelRule }) => family !== "ip" && hook === "input" && lacksTunnelRule,
  );
  const message = `the firewall of ${to.name} drops IPv6 by default, and seems to have no rule for UDP port ${vxlanPort} on the devices wgle-*. Encrypted networks will need it`;
  const fix = lacksRule === true ? tunnelFix(to, vxlanPort) : undefined;
  return {
    check: "tunnel",
    what: "no shared network to try yet",
    problem: fix === undefined ? undefined : { message, fix },
    isHarmless: true,
  };
}

function otherSource({ from }: Direction): CheckResult {
  const problem = {
    message: `packets of ${from.name} do not come from its advertised address ${from.address.host}, so networks without encryption drop them`,
    fix: `swarm-node update --encrypt-networks, or start ${from.name} with the --advertise-addr from which its packets come`,
  };
  return { check: "source-address", what: "source address", problem };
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

function evaluateMtu(
  { from }: Direction,
  sizes: readonly Datagram[],
  arrived: ArrivedDatagrams,
): CheckResult {
  const needed = sizes[0]?.bytes;
  const fitting = sizes.find((size) => arrived.has(size))?.bytes ?? 576;
  const command = `ip link set ${from.facts.device ?? "DEVICE"} mtu ${fitting}`;
  const problem = {
    message: `packets of ${needed} bytes are lost, and those of ${fitting} arrive: the MTU is too large, so large responses hang`,
    fix: onNode(from, `${command} && ${RESTART}`),
  };
  return { check: "mtu", what: `MTU ${needed}`, problem: fitting === needed ? undefined : problem };
}

function evaluateTunnel(
  { from, to, vxlanPort }: Direction,
  { name: network, encrypted }: NetworkSpec,
  hasArrived: boolean,
): CheckResult {
  // A rule for the addresses of nodes does not cover the inside of WireGuard.
  const opening = encrypted === true ? tunnelFix(to, vxlanPort) : undefined;
  const cause =
    encrypted === true
      ? `Inside of WireGuard, they need UDP port ${vxlanPort} over IPv6 on the devices wgle-* of ${to.name}`
      : `Other packets for UDP port ${vxlanPort} do`;
  const problem = {
    message: `packets of the network ${network} do not arrive. ${cause}`,
    fix:
      opening ??
      `read the logs of both nodes. Some virtual network cards need this on ${from.name} and ${to.name}: ethtool -K ${from.facts.device ?? "DEVICE"} tx-checksum-ip-generic off`,
  };
  return { check: "tunnel", what: `network ${network}`, problem: hasArrived ? undefined : problem };
}

/** Repeats the datagrams until all have arrived, or for two seconds. Returns those that did. */
async function exchange({ from, to }: Direction, datagrams: Datagram[]): Promise<ArrivedDatagrams> {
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
