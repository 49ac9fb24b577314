import { BlockList, isIPv4 } from "node:net";
import type { Network } from "@waggle/swarm-state";
import { conditionsOf } from "@waggle/swarm-state/internal";
import type { Finding } from "../../base/finding.ts";
import type { CheckedNode } from "./checked-node.ts";
import { onNode, dnsFix, forwardingFix, prerequisiteFix } from "./fixes.ts";

type Problem = Omit<Finding, "subject">;

/**
 * Checks what a node needs for overlay networks, apart from its paths to other nodes.
 * @param otherHost The address of another node, if there is one.
 */
export async function checkNode(
  node: CheckedNode,
  {
    networks,
    encryptsAll,
  }: { readonly networks: readonly Network[]; readonly encryptsAll: boolean },
  otherHost: string | undefined,
): Promise<Finding[]> {
  const { noOverlay } = node.facts;
  const subject = node.name;
  if (noOverlay !== undefined) {
    const { reason, isExpected, missing } = noOverlay;
    const message = `has no overlay networks, so tasks use the relay. ${withoutFinalPeriod(reason)}`;
    const level = isExpected ? "warning" : "fault";
    return [
      { level, check: "overlay", subject, message, ...fixOf(prerequisiteFix(node, missing)) },
      ...checkUnreadable(node).map((problem) => ({ ...problem, subject })),
    ];
  }
  const member = await checkAsMember(node, otherHost);
  const problems = [
    ...checkSoftware(node, encryptsAll || networks.some(({ spec }) => spec.encrypted === true)),
    ...networks.flatMap((network) => checkOverlap(node, network, otherHost)),
    ...checkZones(node),
    ...checkUnreadable(node),
    ...(member ?? []),
  ];
  if (problems.length > 0) return problems.map((problem) => ({ ...problem, subject }));
  const probes = member === undefined ? "; it is in no network yet" : ", forwarding and DNS";
  return [{ level: "ok", check: "node", subject, message: `kernel, programs, addresses${probes}` }];
}

function* checkSoftware(node: CheckedNode, needsWireGuard: boolean): Generator<Problem> {
  const { noEncryption, hasConntrack, portProblems } = node.facts;
  if (noEncryption !== undefined && needsWireGuard) {
    const message = `cannot join encrypted networks. ${withoutFinalPeriod(noEncryption)}`;
    const missing = node.facts.missingForEncryption;
    yield { level: "fault", check: "wireguard", message, ...fixOf(prerequisiteFix(node, missing)) };
  }
  if (!hasConntrack) {
    const message = "the program conntrack is missing, so UDP clients stay with stopped tasks";
    const fix = onNode(node, "apt-get install conntrack");
    yield { level: "warning", check: "conntrack", message, fix };
  }
  for (const { kind, subject = kind, message } of conditionsOf(node.node)) {
    if (kind === "host" && subject !== "conntrack" && subject !== "wireguard") {
      yield { level: "fault", check: subject, message };
    }
  }
  for (const message of portProblems) {
    const fix = onNode(node, "ss -lntup");
    yield { level: "fault", check: "published-port", message, fix };
  }
}

function checkUnreadable({ facts: { unreadable } }: CheckedNode): Problem[] {
  return unreadable.map(({ what, cause }) => ({
    level: "warning",
    check: "unreadable",
    message: `${what} could not be read (${cause}), so findings and fixes may be incomplete`,
  }));
}

/**
 * firewalld chooses a zone by the source first, so it does not help that the bridges are trusted.
 * The probe of forwarding misses that, because its target is in the same zone.
 */
function checkZones({ name, firewall }: CheckedNode): Problem[] {
  if (firewall?.sourceOfTasks === undefined) return [];
  const { zone, source } = firewall.sourceOfTasks;
  const message = `the zone ${zone} of firewalld has the source ${source}, which contains addresses of tasks. Unless a policy allows it, they cannot connect to addresses outside of that zone`;
  const fix = `replace that source on ${name} with the subnets of your machines`;
  return [{ level: "warning", check: "forwarding", message, fix }];
}

function checkOverlap(
  { facts, networks }: CheckedNode,
  { id, subnet, spec }: Network,
  otherHost: string | undefined,
): Problem[] {
  const overlaps = facts.routes.filter(
    (route) => contains(subnet, route.subnet) || contains(route.subnet, subnet),
  );
  // The network wins against a wider route through a gateway. That matters only for addresses that
  // are in use.
  const conflict = overlaps.find((route) => route.isDirect || contains(subnet, route.subnet));
  const hidesNode =
    otherHost !== undefined && isIPv4(otherHost) && contains(subnet, `${otherHost}/32`);
  if (conflict === undefined && !hidesNode) return [];
  const what =
    conflict === undefined
      ? `the address ${otherHost} of another node`
      : `${conflict.subnet} on the device ${conflict.device}`;
  const create = `docker network create --driver overlay ${spec.ingress ? "--ingress " : ""}`;
  return [
    {
      level: networks.some(({ network }) => network.id === id) ? "fault" : "warning",
      check: "address-overlap",
      message: `the subnet ${subnet} of the network ${spec.name} overlaps ${what}`,
      fix: `remove the services of this network, then: docker network rm ${spec.name} && ${create}--subnet FREE-SUBNET ${spec.name}`,
    },
  ];
}

/**
 * Probes DNS and forwarding from a temporary endpoint in one of the node's networks. Returns
 * `undefined` if the node is in none.
 */
async function checkAsMember(
  node: CheckedNode,
  otherHost: string | undefined,
): Promise<Problem[] | undefined> {
  const ready = node.networks.filter(({ network }) => network.id in node.facts.mtus);
  const chosen = ready.find(({ network }) => !network.spec.internal) ?? ready[0];
  if (chosen === undefined) return undefined;
  const { network, address } = chosen;
  const isOutside = otherHost !== undefined && isIPv4(otherHost) && otherHost !== node.address.host;
  const { resolves, forwards } = await node.calls.probeAsMember({
    network: { networkId: network.id, address },
    outside: isOutside && !network.spec.internal ? otherHost : undefined,
  });
  const problems: Problem[] = [];
  if (!resolves) {
    const message = `tasks get no answer from the node's DNS server at ${address}, UDP port 53`;
    problems.push({ level: "fault", check: "dns-port", message, fix: dnsFix(node) });
  }
  if (!forwards) {
    const message = "the host does not forward the packets of tasks and published ports";
    problems.push({ level: "fault", check: "forwarding", message, fix: forwardingFix(node) });
  }
  return problems;
}

function contains(outer: string, inner: string): boolean {
  const [base = "", length] = outer.split("/");
  const [address = "", innerLength] = inner.split("/");
  const block = new BlockList();
  block.addSubnet(base, Number(length));
  return Number(length) <= Number(innerLength) && block.check(address);
}

function fixOf(fix: string | undefined): Pick<Finding, "fix"> {
  return fix === undefined ? {} : { fix };
}

function withoutFinalPeriod(sentence: string): string {
  return sentence.replace(/\.$/, "");
}
