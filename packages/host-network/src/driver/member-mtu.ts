import { bridgeName } from "../core/config.ts";
import { mtuOf } from "../core/mtu.ts";
import type { Link as ListedLink } from "../core/read-links.ts";
import { ATTEMPTS_MAX } from "../limits.ts";
import type { HostSystem } from "../system.ts";
import type { OverlayNetwork } from "../types.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";

type MemberMtuDependencies = Pick<HostNetworkDependencies, "system" | "config" | "logger">;

interface Link {
  readonly ifindex: number;
  readonly ifname: string;
  readonly mtu: number;
  readonly master?: string;
  /** The other end of a veth pair, and the id that this namespace has for its namespace. */
  readonly link_index?: number;
  readonly link_netnsid?: number;
}

/**
 * Gives the members on this host the MTU of their network, inside of their namespaces. A bridge
 * drops longer frames without an error, so large transfers would hang. Open connections adapt by
 * themselves.
 */
export class MemberMtus {
  readonly #deps: MemberMtuDependencies;
  readonly #networks: ReadonlyMap<string, OverlayNetwork>;
  /** The MTUs at the last run, by name of the bridge. */
  #aligned: ReadonlyMap<string, number> = new Map();
  #hasChanged = false;
  /** Whether the last run has failed. */
  hasFailed = false;
  #last: Promise<void> = Promise.resolve();
  /** The run that has not begun yet. */
  #next: Promise<void> | undefined;

  constructor(deps: MemberMtuDependencies, networks: ReadonlyMap<string, OverlayNetwork>) {
    this.#deps = deps;
    this.#networks = networks;
  }

  /**
   * Detects MTU changes in new and changed networks. A new one may have members of an earlier
   * process.
   */
  note(networks: readonly OverlayNetwork[]): void {
    this.#hasChanged ||= [...this.#mtusOf(networks)].some(
      ([bridge, mtu]) => this.#aligned.get(bridge) !== mtu,
    );
  }

  /**
   * Aligns if a network has changed, or if one of these devices is a port with another MTU than its
   * network.
   */
  async alignIfChanged(links: readonly ListedLink[] = []): Promise<void> {
    if (this.#hasChanged || links.some((link) => isWrong(link, this.#aligned))) await this.align();
  }

  /** Sets each member's MTU to that of its network. Logs failures, and never rejects. */
  align(): Promise<void> {
    this.#next ??= this.#last.then(() => this.#run());
    this.#last = this.#next;
    return this.#last;
  }

  async #run(): Promise<void> {
    this.#next = undefined;
    this.#hasChanged = false;
    this.#aligned = this.#mtusOf(this.#networks.values());
    let failures: string[] = [];
    // Retry, because members may start and stop during an attempt.
    for (let attempt = 0; attempt < ATTEMPTS_MAX && this.#aligned.size > 0; attempt++) {
      failures = await alignOnce(this.#deps.system, this.#aligned);
      if (failures.length === 0) break;
    }
    this.hasFailed = failures.length > 0;
    if (this.hasFailed) {
      this.#deps.logger.warn("large packets of some members may be lost", { failures });
    }
  }

  #mtusOf(networks: Iterable<OverlayNetwork>): ReadonlyMap<string, number> {
    const { config } = this.#deps;
    return new Map(
      Array.from(networks, (each) => [bridgeName(config, each.vxlanId), mtuOf(each, config)]),
    );
  }
}

function isWrong({ master = "", mtu }: ListedLink, mtus: ReadonlyMap<string, number>): boolean {
  return (mtus.get(master) ?? mtu) !== mtu;
}

/** Makes one attempt to set the MTU of all members. Returns the errors. */
async function alignOnce(system: HostSystem, mtus: ReadonlyMap<string, number>): Promise<string[]> {
  const links = await listJson<Link[]>(system, "ip", "-j link show type veth");
  const wrong = (links ?? []).filter((link) => isWrong(link, mtus));
  if (wrong.length === 0) return [];
  const namespaces = await findNamespaces(system);
  const failures: string[] = [];
  for (const port of wrong) {
    const mtu = String(mtus.get(port.master ?? ""));
    const failure = await setMtu(system, port, { mtu, path: namespaces.get(port.link_netnsid) });
    if (failure !== undefined) failures.push(`MTU of the member at ${port.ifname}: ${failure}`);
  }
  return failures;
}

/**
 * Sets the MTU on both ends of a member's veth pair. The bridge port comes last, so that after a
 * failure it still differs and the next call retries.
 */
async function setMtu(
  system: HostSystem,
  port: Link,
  { mtu, path }: { readonly mtu: string; readonly path: string | undefined },
): Promise<string | undefined> {
  if (path === undefined) return "its namespace was not found";
  const inside = `--net=${path} ip`;
  const links = await listJson<Link[]>(system, "nsenter", `${inside} -j link show type veth`);
  const peer = links?.find(
    ({ ifindex, link_index: other }) => ifindex === port.link_index && other === port.ifindex,
  );
  if (peer === undefined) return "its interface was not found";
  const set = (device: string): string[] => ["link", "set", "dev", device, "mtu", mtu];
  const first = await system.run("nsenter", [`--net=${path}`, "ip", ...set(peer.ifname)]);
  const last = first.exitCode === 0 ? await system.run("ip", set(port.ifname)) : first;
  return last.exitCode === 0 ? undefined : last.errors.trim();
}

/** Files of network namespaces by their id: those with a process, and those of `ip netns`. */
async function findNamespaces(
  system: HostSystem,
): Promise<ReadonlyMap<number | undefined, string>> {
  const paths = new Map<number, string>();
  const used = await listJson<{ namespaces: { netnsid: unknown; pid: unknown }[] }>(
    system,
    "lsns",
    "--json --list --type net --output NETNSID,PID",
  );
  for (const { netnsid, pid } of used?.namespaces ?? []) {
    if (netnsid !== null && pid !== null) paths.set(Number(netnsid), `/proc/${Number(pid)}/ns/net`);
  }
  const named = await listJson<{ name: string; id?: number }[]>(system, "ip", "-j netns list");
  for (const { name, id } of named ?? []) {
    if (id !== undefined) paths.set(id, `/var/run/netns/${name}`);
  }
  return paths;
}

async function listJson<T>(
  system: HostSystem,
  program: string,
  args: string,
): Promise<T | undefined> {
  const { output } = await system.run(program, args.split(" "));
  try {
    return JSON.parse(output) as T;
  } catch {
    return undefined;
  }
}
