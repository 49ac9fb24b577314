import { readFile } from "node:fs/promises";
import { isIP } from "node:net";
import { parseAddress } from "@waggle/transport";
import { DOCTOR_LOOKUP_WARNING_MS, DOCTOR_MTU_MIN } from "../../limits.ts";
import { type Finding, type Host, isLoopback, outsideAddresses } from "@waggle/node/host";
import { reportOn } from "./report.ts";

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
    if (spansMachines && found.every(isLoopback))
      return warning(`${message}, which other machines cannot reach`, fix);
    if (ms < DOCTOR_LOOKUP_WARNING_MS) return ok(message);
    const slow = `${message}, but each connection waits ${ms} ms for that`;
    return warning(slow, "remove servers that do not answer from /etc/resolv.conf");
  });
}

/** Checks the interfaces that lead to the managers. Outside of a swarm, checks all that lead to other machines. */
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
