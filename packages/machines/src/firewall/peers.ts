// What the firewalls of a swarm know of each node, and the labels that record it.
import { isIP } from "node:net";
import type { Client, NodeJson } from "@waggle/client";
import { isPublicAddress } from "@waggle/client/internal";
import type { RemoteShell } from "../install/remote-shell.ts";
import { lookUp } from "../swarm/addresses.ts";
import { isManager, isReady } from "../swarm/roles.ts";
import { type Ports, portsOf } from "./rules.ts";

/** Names the firewall of the node's machine. It spares a login to each worker that has none. */
const FIREWALL_LABEL = "waggle.firewall";

/** Further addresses from which the node's packets can come, with commas between them. */
const SOURCES_LABEL = "waggle.sources";

/** A node of the swarm, or a machine that is about to become one. */
export interface Peer {
  readonly node: NodeJson | undefined;
  /** The IP addresses from which its packets can come. */
  readonly addresses: readonly string[];
  readonly ports: Ports;
}

export async function listPeers(manager: Client): Promise<Peer[]> {
  return Promise.all((await manager.nodes.list()).map(resolvePeer));
}

async function resolvePeer(node: NodeJson): Promise<Peer> {
  const { Addr: host } = node.Status;
  const advertised = isAddress(host) ? host : await lookUp(host);
  const others = node.Spec.Labels?.[SOURCES_LABEL]?.split(",") ?? [];
  return { node, addresses: [advertised, ...others].filter(isAddress), ports: portsOf(node) };
}

/**
 * Whether the text is a specific IP address. Nodes choose their addresses, and these become part of
 * commands for root. To ufw, `0.0.0.0` and `::` can mean all.
 */
export function isAddress(text: string | undefined): text is string {
  return text !== undefined && isIP(text) !== 0 && !/%|^[0.:]+$/.test(text);
}

/**
 * Whether to check the node's machine for a firewall. Managers are checked even without the label,
 * because a firewall enabled later would make joins fail.
 */
export function mayHaveFirewall(node: NodeJson): boolean {
  return hasFirewall(node) || (isManager(node) && isReady(node));
}

export function hasFirewall({ Spec }: NodeJson): boolean {
  return Spec.Labels?.[FIREWALL_LABEL] !== undefined;
}

/** The addresses that the machine's kernel chooses for packets to the managers. */
export async function findSources(login: RemoteShell, peers: readonly Peer[]): Promise<string[]> {
  const managers = peers.filter(({ node }) => node !== undefined && isManager(node));
  const targets = managers.flatMap(({ addresses }) => addresses).join(" ");
  if (targets === "") return [];
  const routes = await login.run(
    `PATH=$PATH:/usr/sbin:/sbin; for to in ${targets}; do ip route get $to; done; exit 0`,
  );
  return Array.from(routes.matchAll(/ src (\S+)/g), ([, source]) => source).filter(isAddress);
}

/**
 * Returns a node's additional source addresses. A node with a floating address sends from another
 * one. A private address counts only if some node advertises a private one, and likewise for public
 * addresses: in the network of another provider, the machine's private address can be a stranger's.
 */
export function otherSources(
  candidates: readonly string[],
  node: NodeJson,
  nodes: readonly NodeJson[],
): string[] {
  const others = [...new Set(candidates)].filter((address) => address !== node.Status.Addr);
  // The next client machine may be unable to resolve the node's name.
  if (!isAddress(node.Status.Addr)) return others;
  const kinds = new Set(nodes.map(({ Status }) => isPublicAddress(Status.Addr ?? "")));
  return others.filter((address) => kinds.has(isPublicAddress(address)));
}

export async function recordPeer(
  manager: Client,
  node: NodeJson,
  facts: { readonly firewalls: readonly string[]; readonly sources: readonly string[] },
): Promise<void> {
  const wanted = {
    [FIREWALL_LABEL]: facts.firewalls.join(),
    [SOURCES_LABEL]: facts.sources.join(),
  };
  const entries = Object.entries(wanted);
  if (entries.every(([name, value]) => (node.Spec.Labels?.[name] ?? "") === value)) return;
  await manager.nodes.update(node.ID, (spec) => ({
    ...spec,
    Labels: Object.fromEntries([
      ...Object.entries(spec.Labels ?? {}).filter(([name]) => !Object.hasOwn(wanted, name)),
      ...entries.filter(([, value]) => value !== ""),
    ]),
  }));
}
