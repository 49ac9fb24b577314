import { isIpv6 } from "./ipv6.ts";
import {
  DAMAGED,
  differsInMtu,
  isDevice,
  type OfKind,
  type Resource,
  type TableSet,
} from "./resource.ts";
import type { ResourceChange } from "./resource-set.ts";
import type { Steps } from "./steps.ts";
import { balancerRule, familyOf } from "./table.ts";

/**
 * Commands that apply changes, in this order. There is no unprotected moment: a virtual IP is added
 * to this host only after its nftables rules, and removed before them.
 */
export interface CommandPlan {
  /** Changes of the WireGuard device and its peers. */
  readonly wireGuard: readonly ResourceChange[];
  /** Lines for `ip`: remove addresses, then add devices, their addresses and neighbours. */
  readonly links: readonly string[];
  /** Lines for `bridge`. */
  readonly paths: readonly string[];
  /** Files below `/proc/sys` with their new content. */
  readonly settings: readonly (readonly [path: string, value: string])[];
  /** Commands for `nft`, to run in one transaction. */
  readonly table: readonly string[];
  /** Lines for `ip`: add virtual IPs, and IPv6 addresses, which need the settings. */
  readonly virtualIps: readonly string[];
  /** Lines for `bridge` and `ip`: remove what is no longer needed. */
  readonly oldPaths: readonly string[];
  readonly oldLinks: readonly string[];
}

/** @param table Name of the nftables table. */
export function* planOf(changes: readonly ResourceChange[], table: string): Steps<CommandPlan> {
  const lines = new PlanLines(goneDevices(changes));
  for (const { before, after } of changes) {
    if (after === undefined) lines.remove(before);
    else lines.put(after, before);
    yield;
  }
  return lines.toPlan(table);
}

function goneDevices(changes: readonly ResourceChange[]): ReadonlySet<string> {
  return new Set(
    changes.flatMap(({ before, after }) =>
      after === undefined && isDevice(before) ? [before.name] : [],
    ),
  );
}

/** Collects the lines by kind, because their order matters. */
class PlanLines {
  readonly #goneDevices: ReadonlySet<string>;
  readonly #wireGuard: ResourceChange[] = [];
  readonly #bridges: string[] = [];
  readonly #tunnels: string[] = [];
  readonly #mtus: string[] = [];
  readonly #addresses: string[] = [];
  readonly #neighbours: string[] = [];
  readonly #paths: string[] = [];
  /** The {@link bridgeEntryOf} each path in `#paths`. */
  readonly #bridgeEntries = new Set<string>();
  readonly #settings: [path: string, value: string][] = [];
  readonly #virtualIps: string[] = [];
  readonly #balancers: OfKind<"balancer">[] = [];
  readonly #changedBalancers = new Set<string>();
  readonly #elements = new Map<TableSet, string[]>();
  readonly #oldBridges: string[] = [];
  readonly #oldTunnels: string[] = [];
  readonly #oldAddresses: string[] = [];
  readonly #oldNeighbours: string[] = [];
  readonly #oldPaths: OfKind<"path">[] = [];
  readonly #oldBalancers: string[] = [];
  readonly #oldElements = new Map<TableSet, string[]>();

  /** @param gone Devices that are removed, together with everything on them. */
  constructor(gone: ReadonlySet<string>) {
    this.#goneDevices = gone;
  }

  put(after: Resource, before: Resource | undefined): void {
    const isThere = before !== undefined;
    if ("mtu" in after && differsInMtu(before, after)) {
      this.#mtus.push(`link set ${after.name} mtu ${after.mtu}`);
      return;
    }
    switch (after.kind) {
      case "bridge":
        this.#bridges.push(...bridgeLines(after, isThere));
        return;
      case "tunnel":
        this.#tunnels.push(...tunnelLines(after, isThere));
        return;
      case "wireguard":
      case "peer":
        this.#wireGuard.push({ before, after });
        return;
      case "proxy":
        this.#virtualIps.push(`neigh replace proxy ${after.address} dev ${after.device}`);
        return;
      case "setting":
        this.#settings.push([after.path, after.value]);
        return;
      case "address":
        this.#putAddress(after);
        return;
      case "neighbour": {
        const { address, mac, device } = after;
        this.#neighbours.push(`neigh replace ${address} lladdr ${mac} dev ${device} nud permanent`);
        return;
      }
      case "path": {
        const { mac, device, host, via } = after;
        const target = via === undefined ? host : `${host} via ${via}`;
        this.#paths.push(`fdb replace ${mac} dev ${device} dst ${target} self master static`);
        this.#bridgeEntries.add(bridgeEntryOf(after));
        return;
      }
      case "element":
        if (isThere) append(this.#oldElements, after.set, after.key);
        append(
          this.#elements,
          after.set,
          after.value === "" ? after.key : `${after.key} : ${after.value}`,
        );
        return;
      case "balancer":
        this.#balancers.push(after);
        if (isThere) this.#changedBalancers.add(after.chain);
    }
  }

  remove(before: Resource | undefined): void {
    if (before === undefined) return;
    if ("device" in before && this.#goneDevices.has(before.device)) return;
    switch (before.kind) {
      case "peer":
        this.#wireGuard.push({ before, after: undefined });
        return;
      case "proxy":
        this.#oldAddresses.push(`neigh del proxy ${before.address} dev ${before.device}`);
        return;
      case "bridge":
      case "wireguard":
        this.#oldBridges.push(`link del ${before.name}`);
        return;
      case "tunnel":
        this.#oldTunnels.push(`link del ${before.name}`);
        return;
      // The kernel removes it with its device.
      case "setting":
        return;
      case "address":
        this.#oldAddresses.push(`addr del ${before.address} dev ${before.device}`);
        return;
      case "neighbour":
        this.#oldNeighbours.push(`neigh del ${before.address} dev ${before.device}`);
        return;
      case "path":
        this.#oldPaths.push(before);
        return;
      case "element":
        append(this.#oldElements, before.set, before.key);
        return;
      case "balancer":
        this.#oldBalancers.push(before.chain);
    }
  }

  toPlan(table: string): CommandPlan {
    return {
      wireGuard: this.#wireGuard,
      links: [
        this.#oldAddresses,
        this.#bridges,
        this.#tunnels,
        this.#mtus,
        this.#addresses,
        this.#neighbours,
      ].flat(),
      paths: this.#paths,
      settings: this.#settings,
      table: this.#tableLines(table),
      virtualIps: this.#virtualIps,
      oldPaths: this.#oldPaths.map((path) => this.#oldPathLine(path)),
      oldLinks: [this.#oldNeighbours, this.#oldTunnels, this.#oldBridges].flat(),
    };
  }

  /** The bridge's part of the entry may be missing, or have moved to the network's other tunnel. */
  #oldPathLine(path: OfKind<"path">): string {
    const isInBridge = path.host !== DAMAGED && !this.#bridgeEntries.has(bridgeEntryOf(path));
    return `fdb del ${path.mac} dev ${path.device} self${isInBridge ? " master" : ""}`;
  }

  #putAddress({ address, device }: OfKind<"address">): void {
    if (isIpv6(address)) this.#virtualIps.push(`addr replace ${address} dev ${device} nodad`);
    else if (address.endsWith("/32")) this.#virtualIps.push(`addr add ${address} dev ${device}`);
    else this.#addresses.push(`addr add ${address} dev ${device}`);
  }

  /**
   * Elements refer to the chains of balancers, so chains are added before their elements and
   * removed after them.
   */
  #tableLines(table: string): string[] {
    const tableOf = (name: string): string => `${familyOf(name)} ${table}`;
    const elementLines = (command: string, sets: ReadonlyMap<TableSet, string[]>): string[] =>
      [...sets].map(
        ([set, elements]) => `${command} element ${tableOf(set)} ${set} { ${elements.join(", ")} }`,
      );
    return [
      ...elementLines("delete", this.#oldElements),
      ...this.#balancers.flatMap(({ chain, targets }) => [
        `${this.#changedBalancers.has(chain) ? "flush" : "add"} chain ${tableOf(chain)} ${chain}`,
        `add rule ${tableOf(chain)} ${chain} ${balancerRule(chain, targets)}`,
      ]),
      ...elementLines("add", this.#elements),
      ...this.#oldBalancers.flatMap((chain) => [
        `flush chain ${tableOf(chain)} ${chain}`,
        `delete chain ${tableOf(chain)} ${chain}`,
      ]),
    ];
  }
}

/** Identifies the entry of a bridge: its MAC address, and the VXLAN id in the tunnel's name. */
function bridgeEntryOf({ mac, device }: OfKind<"path">): string {
  return mac + device.slice(device.lastIndexOf("-"));
}

function append(sets: Map<TableSet, string[]>, set: TableSet, text: string): void {
  sets.getOrInsert(set, []).push(text);
}

function bridgeLines({ name, mac, mtu }: OfKind<"bridge">, isThere: boolean): string[] {
  return [
    isThere
      ? `link set ${name} address ${mac} mtu ${mtu}`
      : `link add ${name} address ${mac} mtu ${mtu} type bridge`,
    `link set ${name} up`,
  ];
}

/**
 * Most settings of a VXLAN device cannot be changed, so it is replaced. Flooding is off, because
 * all forwarding entries are known.
 */
function tunnelLines(tunnel: OfKind<"tunnel">, isThere: boolean): string[] {
  const { name, bridge, vxlanId, port, local, via, mtu } = tunnel;
  const source = via === undefined ? local : `${local} dev ${via}`;
  return [
    ...(isThere ? [`link del ${name}`] : []),
    `link add ${name} mtu ${mtu} master ${bridge} type vxlan id ${vxlanId} dstport ${port} local ${source} nolearning`,
    `link set ${name} type bridge_slave learning off neigh_suppress on flood off mcast_flood off bcast_flood off`,
    `link set ${name} up`,
  ];
}
