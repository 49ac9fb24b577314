import { networkInterfaces } from "node:os";
import { addressesInFamily, findStaleFlows, type Flow, flowsOf } from "../core/flows.ts";
import { readFlows, translatedTargets, unclaimed } from "../core/flows.ts";
import type { ServiceDirectory } from "../core/directory.ts";
import { type Family, UDP_FLOW_MARK } from "../core/table.ts";
import { CONNTRACK_AT_ONCE_MAX, CONNTRACK_LISTED_MAX } from "../limits.ts";
import { moveFlows } from "./flow-zones.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";
import { runInSlices } from "./run-in-slices.ts";
import { type ChangeTable, type Protocol, UsedMembers } from "./used-members.ts";
import { wakeClients } from "./wake-clients.ts";

export interface FlowCleanerDependencies
  extends ServiceDirectory, Pick<HostNetworkDependencies, "system" | "logger"> {
  readonly table: string;
  readonly changeTable: ChangeTable;
}

/** What has changed in load balancing. Members are given by their IPv4 addresses. */
export interface FlowChange {
  /** Members that are no longer ready. */
  readonly leaving?: ReadonlySet<string>;
  readonly removed?: ReadonlySet<string>;
  /**
   * Members whose host is lost. Their TCP connections are reset too. The rules must refuse their
   * packets already.
   */
  readonly lost?: ReadonlySet<string>;
  /** Whether rules were missing or outdated, so that any UDP flow may lead to a wrong place. */
  readonly isUnbalanced?: boolean;
}

/** The changes that one pass through the flows handles. */
interface Pass {
  readonly leaving: Set<string>;
  /** Includes `lost`. */
  readonly removed: Set<string>;
  readonly lost: Set<string>;
  isUnbalanced: boolean;
}

const COUNT_SETTING = "net/netfilter/nf_conntrack_count";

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
  readonly #used: Readonly<Record<Family, UsedMembers>>;
  #last: Promise<void> = Promise.resolve();
  /** The pass that has not begun yet. */
  #next: { readonly pass: Pass; readonly done: Promise<void> } | undefined;
  #hasWarned = false;

  constructor(deps: FlowCleanerDependencies) {
    this.#deps = deps;
    const usedIn = (family: Family) => new UsedMembers(family, deps.table, deps.changeTable);
    this.#used = { ip: usedIn("ip"), ip6: usedIn("ip6") };
  }

  /**
   * Cleans up stale flows. Call it when load balancing has changed. Calls that wait for an earlier
   * one share one pass through the flows.
   */
  clean({ leaving, removed, lost, isUnbalanced = false }: FlowChange): Promise<void> {
    const { pass, done } = (this.#next ??= this.#planPass());
    for (const address of leaving ?? []) pass.leaving.add(address);
    for (const address of removed ?? []) pass.removed.add(address);
    for (const address of lost ?? []) {
      pass.removed.add(address);
      pass.lost.add(address);
    }
    pass.isUnbalanced ||= isUnbalanced;
    return done;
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

  #planPass(): { readonly pass: Pass; readonly done: Promise<void> } {
    const pass: Pass = {
      leaving: new Set(),
      removed: new Set(),
      lost: new Set(),
      isUnbalanced: false,
    };
    const done = this.#last.then(async () => {
      this.#next = undefined;
      if (pass.isUnbalanced) for (const used of Object.values(this.#used)) used.invalidate();
      const networks = [...this.#deps.model.networks.values()];
      const hasIpv6 = networks.some(({ ipv6Subnet }) => ipv6Subnet !== undefined);
      for (const family of hasIpv6 ? (["ip", "ip6"] as const) : (["ip"] as const)) {
        await this.#reset(family, pass.lost);
        await Promise.all([this.#cleanUdp(family, pass), this.#cleanTcp(family, pass)]);
      }
    });
    this.#last = done.catch(() => undefined);
    return { pass, done };
  }

  /** Whether the pass must read the flows of a protocol. If so, it forgets the removed members. */
  async #mayHaveFlows(family: Family, protocol: Protocol, pass: Pass): Promise<boolean> {
    const { model } = this.#deps;
    const used = this.#used[family];
    const members = protocol === "udp" ? [...pass.leaving, ...pass.removed] : pass.removed;
    const isUsed = await used.hasAny(protocol, addressesInFamily(family, members, model));
    // Another member may have the address already, and its own flows.
    if (isUsed) {
      await used.forget(protocol, addressesInFamily(family, unclaimed(pass.removed, model), model));
    }
    return isUsed || pass.isUnbalanced;
  }

  /** Lists all flows of a protocol. They complete the set of used members, if it needs that. */
  async #listAll(family: Family, protocol: Protocol): Promise<Flow[]> {
    const flows = await this.#list(["-p", protocol, ...FAMILIES[family]]);
    const used = this.#used[family];
    if (flows !== undefined && !used.isComplete(protocol)) {
      await used.complete(protocol, await runInSlices(translatedTargets(flows, this.#deps.model)));
    }
    return flows ?? [];
  }

  async #reset(family: Family, lost: ReadonlySet<string>): Promise<void> {
    if (lost.size === 0) return;
    const { system, table, logger } = this.#deps;
    const filter = ["-p", "tcp", "--state", "ESTABLISHED", ...FAMILIES[family]];
    const error = await wakeClients(system, { family, table }, await this.#listTo(lost, filter));
    if (error !== undefined) logger.warn("clients of a lost host may wait for long", { error });
  }

  async #cleanUdp(family: Family, pass: Pass): Promise<void> {
    if (!(await this.#mayHaveFlows(family, "udp", pass))) return;
    const { removed } = pass;
    const { system, table, logger } = this.#deps;
    const udp = ["-p", "udp", ...FAMILIES[family]];
    const flows = await this.#listAll(family, "udp");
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

  async #cleanTcp(family: Family, pass: Pass): Promise<void> {
    if (!(await this.#mayHaveFlows(family, "tcp", pass))) return;
    const { system, model } = this.#deps;
    // One listing serves for all states, unless it would be too long.
    const isShort = Number(await system.readSetting(COUNT_SETTING)) <= CONNTRACK_LISTED_MAX;
    const all = isShort ? await this.#listAll(family, "tcp") : undefined;
    if (pass.removed.size === 0) return;
    const ofRemoved = all && (await runInSlices(flowsOf(pass.removed, all, model)));
    const cleanState = async (state: string): Promise<void> => {
      const dead = ["-p", "tcp", "--state", state, ...FAMILIES[family]];
      const flows =
        ofRemoved?.filter((flow) => flow.isTranslated && flow.state === state) ??
        (await this.#listTo(pass.removed, [...dead, "--dst-nat"]));
      const members = new Set(flows.map(({ target }) => target));
      await this.#delete(Array.from(members, (member) => [...dead, ...flowsTo(member)]));
    };
    await Promise.all(DEAD_STATES.map(cleanState));
  }

  async #listTo(members: ReadonlySet<string>, filter: readonly string[]): Promise<Flow[]> {
    return runInSlices(flowsOf(members, (await this.#list(filter)) ?? [], this.#deps.model));
  }

  /** `undefined` if `conntrack` fails. */
  async #list(filter: readonly string[]): Promise<Flow[] | undefined> {
    const { exitCode, output } = await this.#deps.system.run("conntrack", ["-L", ...filter]);
    if (exitCode === 0) return runInSlices(readFlows(output));
    if (!this.#hasWarned) {
      this.#deps.logger.warn(
        "install the program conntrack: without it, clients that keep using one UDP port continue to send to removed members",
      );
    }
    this.#hasWarned = true;
    return undefined;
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
