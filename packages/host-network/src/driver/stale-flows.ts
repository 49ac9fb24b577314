import { networkInterfaces } from "node:os";
import { findStaleFlows, type Flow, flowsOf, readFlows } from "../core/flows.ts";
import type { ServiceDirectory } from "../core/directory.ts";
import { type Family, UDP_FLOW_MARK } from "../core/table.ts";
import { CONNTRACK_AT_ONCE_MAX } from "../limits.ts";
import { moveFlows } from "./flow-zones.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";
import { runInSlices } from "./run-in-slices.ts";
import { wakeClients } from "./wake-clients.ts";

export interface FlowCleanerDependencies
  extends ServiceDirectory, Pick<HostNetworkDependencies, "system" | "logger"> {
  readonly table: string;
}

interface Pass {
  readonly removed: Set<string>;
  /** The addresses in `removed` whose host is lost. */
  readonly lost: Set<string>;
  readonly done: Promise<void>;
}

const FAMILIES = { ip: ["-f", "ipv4"], ip6: ["-f", "ipv6"] } as const;

/**
 * States of TCP connections that were never answered, or were reset. While the kernel remembers
 * one, it sends each SYN from the same client port to the same member.
 */
const DEAD_STATES = ["SYN_SENT", "CLOSE"];

/**
 * The kernel balances only the first packet of a flow. This class ends the flows that would
 * otherwise never reach a ready member: UDP from a client that keeps its port, and TCP connections
 * that a removed member never answered or has reset. Established connections end on their own,
 * unless the host is lost.
 */
export class FlowCleaner {
  readonly #deps: FlowCleanerDependencies;
  #last: Promise<void> = Promise.resolve();
  /** The pass that has not begun yet. */
  #next: Pass | undefined;
  #hasWarned = false;

  constructor(deps: FlowCleanerDependencies) {
    this.#deps = deps;
  }

  /**
   * Cleans up stale flows. Call it when load balancing has changed. Calls that wait for an earlier
   * one share one pass through the flows.
   * @param removed IPv4 addresses of members that were removed, or whose host is lost.
   * @param isHostLost Resets their TCP connections too. The rules must refuse their packets
   *   already.
   */
  clean(removed: ReadonlySet<string>, isHostLost = false): Promise<void> {
    const pass = (this.#next ??= this.#planPass());
    for (const address of removed) {
      pass.removed.add(address);
      if (isHostLost) pass.lost.add(address);
    }
    return pass.done;
  }

  /**
   * Deletes the UDP flows to a few members that ended without warning. Their clients lose datagrams
   * until then. With the mark, `conntrack` does not read all other connections of the host. `clean`
   * does, and finds flows without the mark.
   */
  async cut(ended: ReadonlySet<string>): Promise<void> {
    if (ended.size > CONNTRACK_AT_ONCE_MAX) return;
    const marked = ["-p", "udp", "--mark", `${UDP_FLOW_MARK}/${UDP_FLOW_MARK}`];
    await this.#delete(Array.from(ended, (member) => [...marked, ...flowsTo(member)]));
  }

  /** Resolves when no call is running or waiting. */
  idle(): Promise<void> {
    return this.#last;
  }

  #planPass(): Pass {
    const [removed, lost] = [new Set<string>(), new Set<string>()];
    const done = this.#last.then(async () => {
      this.#next = undefined;
      const networks = [...this.#deps.model.networks.values()];
      const hasIpv6 = networks.some(({ ipv6Subnet }) => ipv6Subnet !== undefined);
      for (const family of hasIpv6 ? (["ip", "ip6"] as const) : (["ip"] as const)) {
        await this.#reset(family, lost);
        await Promise.all([
          this.#cleanUdp(family, removed),
          ...DEAD_STATES.map((state) => this.#cleanTcp(family, removed, state)),
        ]);
      }
    });
    this.#last = done.catch(() => undefined);
    return { removed, lost, done };
  }

  async #reset(family: Family, lost: ReadonlySet<string>): Promise<void> {
    if (lost.size === 0) return;
    const { system, table, logger } = this.#deps;
    const filter = ["-p", "tcp", "--state", "ESTABLISHED", ...FAMILIES[family]];
    const error = await wakeClients(system, { family, table }, await this.#listTo(lost, filter));
    if (error !== undefined) logger.warn("clients of a lost host may wait for long", { error });
  }

  async #cleanUdp(family: Family, removed: ReadonlySet<string>): Promise<void> {
    const { system, table, logger } = this.#deps;
    const udp = ["-p", "udp", ...FAMILIES[family]];
    const flows = await this.#list(udp);
    const { leaving, gone, untranslated } = await runInSlices(
      findStaleFlows(flows, { ...this.#deps, removed, ownAddresses: ownAddresses() }),
    );
    const error = await moveFlows(system, { family, table }, leaving);
    if (error !== undefined) {
      const message = "could not move UDP flows by conntrack zones; responses in flight are lost";
      logger.warn(message, { error });
    }
    const unmoved = error === undefined ? [] : leaving.map(({ target }) => target);
    await this.#delete([
      ...Array.from(new Set([...gone, ...unmoved]), (member) => [...udp, ...flowsTo(member)]),
      ...untranslated.map(({ destination, port }) => [
        ...udp,
        ...["--orig-dst", destination, "--orig-port-dst", String(port), "--reply-src", destination],
      ]),
    ]);
  }

  async #cleanTcp(family: Family, removed: ReadonlySet<string>, state: string): Promise<void> {
    if (removed.size === 0) return;
    const dead = ["-p", "tcp", "--state", state, ...FAMILIES[family]];
    const flows = await this.#listTo(removed, [...dead, "--dst-nat"]);
    const members = new Set(flows.map(({ target }) => target));
    await this.#delete(Array.from(members, (member) => [...dead, ...flowsTo(member)]));
  }

  async #listTo(members: ReadonlySet<string>, filter: readonly string[]): Promise<Flow[]> {
    return runInSlices(flowsOf(members, await this.#list(filter), this.#deps.model));
  }

  async #list(filter: readonly string[]): Promise<Flow[]> {
    const { exitCode, output } = await this.#deps.system.run("conntrack", ["-L", ...filter]);
    if (exitCode === 0) return runInSlices(readFlows(output));
    if (!this.#hasWarned) {
      this.#deps.logger.warn(
        "install the program conntrack: without it, clients that keep using one UDP port continue to send to removed members",
      );
    }
    this.#hasWarned = true;
    return [];
  }

  async #delete(filters: string[][]): Promise<void> {
    const run = async (): Promise<void> => {
      for (let filter = filters.pop(); filter !== undefined; filter = filters.pop()) {
        await this.#deps.system.run("conntrack", ["-D", ...filter]);
      }
    };
    await Promise.all(Array.from({ length: CONNTRACK_AT_ONCE_MAX }, run));
  }
}

function flowsTo(member: string): string[] {
  return ["--reply-src", member];
}

function ownAddresses(): ReadonlySet<string> {
  const devices = Object.values(networkInterfaces());
  return new Set(devices.flatMap((addresses = []) => addresses.map(({ address }) => address)));
}
