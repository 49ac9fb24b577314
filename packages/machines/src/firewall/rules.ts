// What a machine's firewall must accept.
import { isIP } from "node:net";
import type { NodeJson } from "@waggle/client";
import { DEFAULT_PORT, portOf } from "../swarm/addresses.ts";

/** The ports of one node. */
export interface Ports {
  /** For Raft, gossip and control traffic. */
  readonly node: number;
  readonly routes: readonly number[];
  readonly users: readonly number[];
}

/** Accepts packets for some ports. */
export interface Rule {
  readonly protocol: "tcp" | "udp";
  /** In ascending order. */
  readonly ports: readonly number[];
  /** An IP address. Default: any. */
  readonly source?: string;
}

export interface FirewallRequirements {
  readonly rules: readonly Rule[];
  /**
   * The UDP port of overlay networks. Their packets pass the firewall again when they leave
   * WireGuard.
   */
  readonly tunnelPort: number;
}

/** A snapshot of a machine's firewall. An entry is a rule in the syntax of ufw or firewalld. */
export interface Firewall {
  readonly name: "ufw" | "firewalld";
  readonly isOn: boolean;
  /** Describes a problematic setting that no rule can compensate for. */
  readonly warning?: string | undefined;
  /** The entries that Waggle has added. */
  readonly own: readonly string[];
  /** Whether the entry exists, whether Waggle or the user added it. */
  has(entry: string): boolean;
  entriesFor(needs: FirewallRequirements): string[];
  commandsTo(action: "add" | "remove", entries: readonly string[]): string[];
}

/**
 * The devices of WireGuard, and the bridges of overlay networks. `+` stands for the rest of a name.
 */
export const DEVICES = { tunnels: "wgle-+", bridges: "wgl-+" } as const;

export const TUNNEL_PORT_DEFAULT = 4789;
const RELAY_PORT = 4789;
const WIREGUARD_PORT = 4788;

/** Returns a node's ports, or the defaults if there is no node or it has never connected. */
export function portsOf(node: NodeJson | undefined): Ports {
  const ports = node?.Description.WagglePorts;
  return {
    node: ports?.Node ?? Number(portOf(node?.ManagerStatus?.Addr ?? "") ?? DEFAULT_PORT),
    routes: ports === undefined ? [80, 443] : Object.values(ports.Routes ?? {}),
    users: ports?.Users ?? [],
  };
}

/**
 * Returns what a node's firewall must accept.
 *
 * @param peers - The IP addresses of the other nodes.
 */
export function requirementsOf(
  ports: Ports,
  peers: readonly string[],
  tunnelPort: number,
): FirewallRequirements {
  const sorted = (...numbers: number[]): number[] =>
    [...new Set(numbers)].filter((port) => port > 0).sort((a, b) => a - b);
  const rules: Rule[] = [
    { protocol: "tcp", ports: sorted(...ports.routes) },
    { protocol: "tcp", ports: sorted(...ports.users) },
    ...[...new Set(peers)].flatMap((source): Rule[] => [
      { source, protocol: "tcp", ports: sorted(ports.node, RELAY_PORT) },
      { source, protocol: "udp", ports: sorted(ports.node, WIREGUARD_PORT, tunnelPort) },
    ]),
  ];
  return { rules: rules.filter((rule) => rule.ports.length > 0), tunnelPort };
}

/** The IP address whose packets an entry accepts. `undefined` if it is for all. */
export function sourceOf(entry: string): string | undefined {
  return entry.split(/[ "]/).find((word) => isIP(word) !== 0);
}
