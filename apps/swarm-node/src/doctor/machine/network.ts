// The checks of ports, host names and MTUs.
import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import {
  type Finding,
  type Host,
  isBehindNat,
  isLoopback,
  LOOPBACK,
  OPEN_FIREWALLS,
  outsideAddresses,
} from "@waggle/node/internal";
import {
  assertCanListen,
  DEFAULT_PORT,
  type ManagerProbe,
  resolveListenAddress,
  systemNetwork,
} from "@waggle/node/internal/maintenance";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import { codeOf, messageOf } from "../../errors.ts";
import { DOCTOR_MTU_MIN } from "../../limits.ts";
import { reportOn } from "./report.ts";
import type { LocalNodeFacts } from "./local-node-facts.ts";

/** Time to resolve a name from which `doctor` warns. */
const DOCTOR_LOOKUP_WARNING_MS = 1_000;

const report = reportOn("port");

/** Checks the port of this machine's node. `given` is the listen address as typed by the user. */
export async function checkPort(
  { running, identity, address }: LocalNodeFacts,
  given: string | undefined,
): Promise<Finding> {
  const state = running?.swarm.LocalNodeState ?? "inactive";
  const unknown = notChecked("the data directory does not name it", "--data-dir PATH");
  if (state !== "inactive" && state !== "locked") {
    return address === undefined ? unknown : checkOwnPort(address, identity?.listenAddress);
  }
  if (given !== undefined) return checkFreePort(await resolveListenAddress(given, systemNetwork));
  if (identity !== undefined) return checkFreePort(parseAddress(identity.listenAddress));
  if (address === undefined) {
    return state === "locked" ? unknown : checkFreePort({ host: "0.0.0.0", port: DEFAULT_PORT });
  }
  // With autolock, only the advertised address can be read. The node may listen on one interface,
  // or on another port.
  const guessed = await checkFreePort({ host: "0.0.0.0", port: parseAddress(address).port });
  if (guessed.level === "ok") return guessed;
  const reason = `autolock encrypts the listen address (${guessed.message})`;
  return notChecked(reason, "--listen-addr ADDRESS");
}

function notChecked(reason: string, option: string): Finding {
  return report.warning(`not checked, because ${reason}`, `swarm-node doctor ${option}`);
}

/** Checks that a node that is not listening will be able to bind its port. */
export async function checkFreePort(listen: Address): Promise<Finding> {
  try {
    await assertCanListen(systemNetwork, listen);
    return report.ok(`${formatAddress(listen)} is free for TCP and UDP`);
  } catch (error) {
    const [message = ""] = messageOf(error).split(". ");
    const isInUse = error instanceof Error && codeOf(error.cause) === "address-in-use";
    const find = isInUse
      ? `stop the program that \`ss -ltunp sport = :${listen.port}\` shows, or `
      : "";
    const fix = `${find}swarm-node run --listen-addr ADDRESS --advertise-addr ADDRESS`;
    return report.fault(message, fix);
  }
}

/**
 * Where this machine reaches its own node. Many routers do not forward connections that come from
 * inside.
 */
export function ownPortOf(advertiseAddress: string, listenAddress?: string): string {
  const { host, port } = parseAddress(advertiseAddress);
  if (!isBehindNat(host, systemNetwork)) return advertiseAddress;
  return listenAddress ?? `${LOOPBACK}:${port}`;
}

/** Checks that a running node's port has a listener. */
async function checkOwnPort(address: string, listening: string | undefined): Promise<Finding> {
  const tried = ownPortOf(address, listening);
  const error = await systemNetwork.probe(parseAddress(tried)).then(() => undefined, codeOf);
  const note = `. Its address ${address} is on no interface: \`swarm-node doctor network\` checks that NAT leads here`;
  if (error === undefined) {
    return report.ok(`${tried} accepts connections${tried === address ? "" : note}`);
  }
  const message = `this machine cannot connect to its own port at ${tried} (${error})`;
  return report.warning(message, "swarm-node run --advertise-addr ADDRESS");
}

export function checkManagerPort(probe: ManagerProbe): Finding {
  const { ok, warning, fault } = reportOn("manager", `manager ${probe.address}`);
  if (probe.type === "answered") return ok(`answers in ${Math.ceil(probe.roundTripMs)} ms`);
  if (probe.type === "no-answer") {
    const message = `accepts connections, but does not answer as a manager with certificates (${probe.error})`;
    const fix =
      "run `swarm-node doctor` there; if that finds nothing, compare the MTU of both machines";
    return warning(message, fix);
  }
  const { port } = parseAddress(probe.address);
  const fix =
    probe.error === "ECONNREFUSED"
      ? "start the node there: systemctl start swarm-node"
      : `check that the machine runs, and that firewalls allow TCP and UDP port ${port} between the nodes.` +
        ` For ufw and firewalld, also if a node has a new address: ${OPEN_FIREWALLS}`;
  return fault(`no connection (${probe.error})`, fix);
}

/** The addresses that this node must resolve and reach, as `host:port`. */
interface KnownAddresses {
  readonly address: string | undefined;
  readonly managers: readonly string[];
}

function hostsOf({ address, managers }: KnownAddresses): string[] {
  const all = address === undefined ? managers : [address, ...managers];
  return [...new Set(all.map((each) => parseAddress(each).host))];
}

/** Looks up the advertised names of this node and of the managers, and no others. */
export async function checkNames(known: KnownAddresses, host: Host): Promise<Finding[]> {
  const hosts = hostsOf(known);
  const names = hosts.filter((name) => isIP(name) === 0);
  if (names.length === 0) {
    const message =
      "none to resolve: this node and the managers have no host names in their addresses";
    return [reportOn("name", "names").ok(message)];
  }
  const results = await Promise.all(
    names.map(async (name) => {
      const startMs = performance.now();
      const found = await host.lookUp(name);
      return { name, found, ms: Math.ceil(performance.now() - startMs) };
    }),
  );
  const all = [
    ...hosts.filter((name) => isIP(name) !== 0),
    ...results.flatMap(({ found }) => found),
  ];
  const spansMachines = !all.every(isLoopback);
  return results.map(({ name, found, ms }): Finding => {
    const { ok, warning, fault } = reportOn("name", `name ${name}`);
    const fix = `correct it in DNS or /etc/hosts, and test it: getent hosts ${name}`;
    if (found.length === 0) return fault("does not resolve", fix);
    const message = `is ${found.join(", ")}`;
    if (spansMachines && found.every(isLoopback)) {
      return warning(`${message}, which other machines cannot reach`, fix);
    }
    if (ms < DOCTOR_LOOKUP_WARNING_MS) return ok(message);
    const slow = `${message}, but each connection waits ${ms} ms for that`;
    return warning(slow, "remove servers that do not answer from /etc/resolv.conf");
  });
}

/**
 * Checks the interfaces that lead to the managers. Outside of a swarm, checks all that lead to
 * other machines.
 */
export async function checkMtu(
  known: KnownAddresses,
  host: Host,
  mtuOf: (device: string) => Promise<number | undefined> = readMtu,
): Promise<Finding[]> {
  const sources = await Promise.all(
    hostsOf(known).map(async (name) => {
      const [target] = isIP(name) === 0 ? await host.lookUp(name) : [name];
      return target === undefined ? undefined : host.sourceTowards(target);
    }),
  );
  const used = host.addresses().filter(({ address }) => sources.includes(address));
  const devices = new Set(
    (used.length > 0 ? used : outsideAddresses(host)).map((each) => each.interfaceName),
  );
  return Promise.all(
    Array.from(devices, async (device): Promise<Finding> => {
      const { ok, warning } = reportOn("mtu", `MTU of ${device}`);
      const mtu = await mtuOf(device);
      if (mtu === undefined) return ok("this system does not show it");
      if (mtu >= DOCTOR_MTU_MIN) return ok(String(mtu));
      const message = `${mtu}, so full gossip packets are split, and some firewalls drop the parts`;
      return warning(message, `if the network allows it, ip link set ${device} mtu 1500`);
    }),
  );
}

function readMtu(device: string): Promise<number | undefined> {
  return readFile(`/sys/class/net/${device}/mtu`, "utf8").then(Number, () => undefined);
}
