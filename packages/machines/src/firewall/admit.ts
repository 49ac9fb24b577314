// The part of `machine add` and `machine rm` that concerns firewalls.
import type { Client, NodeJson } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import type { RemoteShell } from "../install/remote-shell.ts";
import type { Session } from "../session.ts";
import { type Addresses, portOf, resolveAddress } from "../swarm/addresses.ts";
import { isReadyAt } from "../swarm/roles.ts";
import { findSources, isAddress, listPeers, otherSources, recordPeer } from "./peers.ts";
import { changeFirewall, readFirewalls } from "./commands.ts";
import { portsOf } from "./rules.ts";
import { firewallsIn, SwarmFirewalls } from "./swarm-firewalls.ts";

/** A machine that joins a swarm, or is in it already. */
export interface AdmissionRequest {
  /** The remote shell on the joining machine. */
  readonly login: RemoteShell;
  /** The node id. Empty before it joins. */
  readonly nodeId: string;
  /** The address that the node reports for itself. */
  readonly nodeAddress: string;
  readonly addresses: Addresses;
  /** The address that the user chose, or that avoids a conflict with Docker Swarm. */
  readonly advertiseAddr?: string | undefined;
  readonly listenAddr?: string | undefined;
  /** Whether rules may be added. Default: ask. */
  readonly openPorts?: boolean | undefined;
}

/**
 * Opens the firewalls between the swarm and all addresses that the machine may take, and runs
 * `enter`. Then closes them for those that it has not taken.
 * @param enter - Joins the swarm. If it changes an existing node's address, it calls `reopen` to
 *   update the firewalls.
 */
export async function admit(
  { login, nodeId, nodeAddress, addresses, advertiseAddr, listenAddr, openPorts }: AdmissionRequest,
  { manager, session }: { readonly manager: Client; readonly session: Session },
  enter: (reopen: () => Promise<void>) => Promise<NodeJson>,
): Promise<NodeJson> {
  if (openPorts === false) return enter(() => Promise.resolve());
  const { DataPathPort: tunnelPort } = await manager.swarm.inspect();
  const firewalls = new SwarmFirewalls(session, tunnelPort, openPorts);
  const given = advertiseAddr ?? listenAddr;
  const chosen = given && (await resolveAddress(given, login.facts));
  const port = portOf(listenAddr ?? "") ?? portOf(advertiseAddr ?? "");
  const candidates = [chosen, addresses.inner, addresses.outer].filter(isAddress);
  const admitted = new Set<string>();
  const open = async (): Promise<void> => {
    const peers = await listPeers(manager);
    const node = peers.find((peer) => peer.node?.ID === nodeId)?.node;
    const others = peers.filter((peer) => peer.node !== node);
    candidates.push(...(await findSources(login, others)));
    const keepsAddress =
      node && isReadyAt(node, nodeAddress) && (!isAddress(chosen) || chosen === node.Status.Addr);
    if (keepsAddress) return;
    const ports = { ...portsOf(node), ...(port !== undefined && { node: Number(port) }) };
    const machines = [{ node, login, ports, addresses: candidates }, ...others];
    for (const address of machines.flatMap((machine) => machine.addresses)) admitted.add(address);
    await firewalls.open(await firewalls.compare(machines));
  };
  const reconcileRules = async (id: string): Promise<void> => {
    const peers = await listPeers(manager);
    const changes = await firewalls.compare(
      peers.map((peer) => (peer.node?.ID === id ? { ...peer, login } : peer)),
    );
    await firewalls.open(changes);
    // For a new node, remove only rules for addresses that this command admitted. The rules of a
    // machine that is joining concurrently look stale until it has joined.
    await firewalls.close(changes, nodeId === "" ? admitted : undefined);
  };
  await open();
  const node = await enter(open).catch(async (error: unknown) => {
    // The original error is more useful.
    if (nodeId === "") await reconcileRules(nodeId).catch(() => undefined);
    throw error;
  });
  const sources = otherSources(candidates, node, await manager.nodes.list());
  await recordPeer(manager, node, { firewalls: firewallsIn(login.facts), sources });
  await reconcileRules(node.ID);
  return node;
}

/** Removes the swarm's firewall rules for addresses that belong to none of its nodes. */
export async function removeStaleRules(manager: Client, session: Session): Promise<void> {
  const firewalls = new SwarmFirewalls(session, (await manager.swarm.inspect()).DataPathPort);
  await firewalls.close(await firewalls.compare(await listPeers(manager)));
}

/** Removes all rules of Waggle from a machine. */
export async function removeRules(login: RemoteShell, session: Session): Promise<void> {
  try {
    for (const firewall of login.isRoot ? await readFirewalls(login) : []) {
      await changeFirewall({ login, firewall, action: "remove", entries: firewall.own }, session);
    }
  } catch (error) {
    session.signal.throwIfAborted();
    session.say(`Warning: rules of Waggle may be left in the firewall. ${messageOf(error)}`);
  }
}
