import type { HostConfig } from "./config.ts";
import { BRIDGE_LINK_LOCAL } from "./derive-ipv6.ts";
import { DAMAGED, type Resource } from "./resource.ts";
import type { Steps } from "./steps.ts";

/** A device in the output of `ip -d -j link show`. Fields that do not apply are absent. */
export interface Link {
  readonly ifindex?: number;
  /** Index of the other end of a veth pair, in its namespace. */
  readonly link_index?: number;
  readonly ifname?: string;
  readonly ifalias?: string;
  readonly link_type?: string;
  readonly flags?: readonly string[];
  readonly mtu?: number;
  readonly master?: string;
  readonly address?: string;
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[];
  readonly linkinfo?: {
    readonly info_kind?: string;
    readonly info_data?: {
      readonly id?: number;
      readonly port?: number;
      readonly local?: string;
      readonly local6?: string;
      readonly link?: string;
      readonly learning?: boolean;
    };
    readonly info_slave_data?: Readonly<Record<string, unknown>>;
  };
}

interface Neighbour {
  readonly dst?: string;
  readonly dev?: string;
  readonly lladdr?: string;
}

interface ForwardingEntry {
  readonly mac?: string;
  readonly ifname?: string;
  readonly dst?: string;
  readonly viaIf?: string;
  readonly master?: string;
  readonly state?: string;
}

/** Outputs of `ip` and `bridge`, each a JSON list. */
export interface LinkListings {
  /** `ip -d -j link show type bridge` */
  readonly bridges: string;
  /** `ip -d -j link show type vxlan` */
  readonly tunnels: string;
  /** `ip -j addr show type bridge` */
  readonly addresses: string;
  /** `ip -j neigh show nud permanent` */
  readonly neighbours: string;
  /** `ip -j -6 neigh show proxy` */
  readonly proxies: string;
  /** `bridge -j fdb show` */
  readonly paths: string;
}

/** Reads the resources on devices of this package from the kernel. */
export function* readLinks(listings: LinkListings, config: HostConfig): Steps<Resource[]> {
  const isBridge = startsWith(`${config.devicePrefix}-`);
  const isTunnel = startsWith(`${config.devicePrefix}x-`, `${config.devicePrefix}y-`);
  const resources: Resource[] = [];
  for (const link of parseLinks(listings.bridges)) {
    if (isBridge(link.ifname)) resources.push(bridge(link));
    yield;
  }
  for (const link of parseLinks(listings.tunnels)) {
    if (isTunnel(link.ifname)) resources.push(tunnel(link));
    yield;
  }
  for (const { ifname = "", addr_info = [] } of parseLinks(listings.addresses)) {
    if (!isBridge(ifname)) continue;
    for (const { local, prefixlen = 32 } of addr_info) {
      // The kernel adds a link-local address itself.
      if (local === undefined || (local.startsWith("fe80:") && local !== BRIDGE_LINK_LOCAL)) {
        continue;
      }
      resources.push({ kind: "address", device: ifname, address: `${local}/${prefixlen}` });
      yield;
    }
  }
  for (const { dst = "", dev = "", lladdr = "" } of parseListing(
    listings.neighbours,
  ) as readonly Neighbour[]) {
    if (!isBridge(dev)) continue;
    resources.push({ kind: "neighbour", device: dev, address: dst, mac: lladdr });
    yield;
  }
  for (const { dst = "", dev = "" } of parseListing(listings.proxies) as readonly Neighbour[]) {
    if (isBridge(dev)) resources.push({ kind: "proxy", device: dev, address: dst });
    yield;
  }
  const entries = parseListing(listings.paths) as readonly ForwardingEntry[];
  yield* readPaths(entries, isTunnel, resources);
  return resources;
}

function startsWith(...prefixes: string[]): (name: string | undefined) => boolean {
  return (name = "") => prefixes.some((prefix) => name.startsWith(prefix));
}

function bridge({ ifname = "", address = "", mtu = 0, flags = [] }: Link): Resource {
  const mac = flags.includes("UP") ? address : DAMAGED;
  return { kind: "bridge", name: ifname, mac, mtu };
}

function tunnel({ ifname = "", master, mtu = 0, flags = [], linkinfo = {} }: Link): Resource {
  const {
    id = 0,
    port = 0,
    local6 = "",
    local = local6,
    link,
    learning = true,
  } = linkinfo.info_data ?? {};
  const settings = linkinfo.info_slave_data ?? {};
  const isSound =
    flags.includes("UP") &&
    !learning &&
    settings["neigh_suppress"] === true &&
    ["learning", "flood", "mcast_flood"].every((name) => settings[name] === false);
  const own = { name: ifname, vxlanId: id, port, local, via: link, mtu };
  return { kind: "tunnel", bridge: isSound && master !== undefined ? master : DAMAGED, ...own };
}

/**
 * A forwarding entry has two parts: the bridge's says that a MAC address is behind the tunnel, the
 * tunnel's says on which host.
 */
function* readPaths(
  entries: readonly ForwardingEntry[],
  isTunnel: (name: string | undefined) => boolean,
  resources: Resource[],
): Steps<void> {
  const keyOf = ({ ifname = "", mac = "" }: ForwardingEntry): string => `${ifname} ${mac}`;
  const behindTunnel = new Set<string>();
  for (const entry of entries) {
    if (entry.master !== undefined && entry.state === "static") behindTunnel.add(keyOf(entry));
    yield;
  }
  for (const entry of entries) {
    const { ifname = "", mac = "", dst } = entry;
    yield;
    if (dst === undefined || !isTunnel(ifname)) continue;
    const host = behindTunnel.has(keyOf(entry)) ? dst : DAMAGED;
    resources.push({ kind: "path", device: ifname, mac, host, via: entry.viaIf });
  }
}

/** Parses the output of `ip -j` or `bridge -j`, which is empty if there is nothing to list. */
export function parseListing(listing: string): readonly unknown[] {
  return listing.trim() === "" ? [] : (JSON.parse(listing) as readonly unknown[]);
}

export function parseLinks(listing: string): readonly Link[] {
  return parseListing(listing) as readonly Link[];
}
