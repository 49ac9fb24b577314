import type { SwarmInfoJson } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import type { Ssh } from "@waggle/client/internal/machines";
import { RemoteShell } from "../install/remote-shell.ts";
import { gatherFacts } from "../install/machine-facts.ts";
import { NODE_WAIT_MS } from "../limits.ts";
import { type Session, withProgress } from "../session.ts";
import { DEFAULT_PORT, portOf } from "../swarm/addresses.ts";
import { fetchNodeInfo } from "../swarm/inventory.ts";
import { isAddress } from "./peers.ts";
import { TUNNEL_PORT_DEFAULT } from "./rules.ts";
import { firewallsIn, type Machine, SwarmFirewalls } from "./swarm-firewalls.ts";

/**
 * Lets managers without a quorum into each other's firewalls, as is needed when one has a new
 * address. There is no list of nodes then, so it asks each machine of the context.
 * @param own - The manager that the command names.
 */
export async function reconnectManagers(
  own: Ssh,
  managers: readonly Ssh[],
  session: Session,
  openPorts?: boolean,
): Promise<void> {
  if (openPorts === false) return;
  const { signal } = session;
  const swarmAt = async (ssh: Ssh): Promise<SwarmInfoJson> =>
    (await fetchNodeInfo(ssh, session)).Swarm;
  const { Error: error, RemoteManagers: known } = await swarmAt(own);
  if (error === "") return;
  const probe = async (ssh: Ssh) => ({
    ssh,
    ...(await swarmAt(ssh)),
    survey: await gatherFacts(ssh, signal),
  });
  const probes = await Promise.all(managers.map((ssh) => probe(ssh).catch(() => [])));
  const machines = new Map<string, Machine>();
  for (const { ssh, survey: facts, NodeID: id, NodeAddr: address } of probes.flat()) {
    const manager = known?.find(({ NodeID }) => NodeID === id);
    if (manager === undefined) continue;
    machines.set(id, {
      node: undefined,
      addresses: [address].filter(isAddress),
      ports: { node: Number(portOf(manager.Addr) ?? DEFAULT_PORT), routes: [], users: [] },
      ...(firewallsIn(facts).length > 0 && { login: await RemoteShell.open(ssh, facts, session) }),
    });
  }
  // Only a leader reports the tunnel port, so assume the default. If it differs, a later step of
  // `machine add` adds its rules.
  const firewalls = new SwarmFirewalls(session, TUNNEL_PORT_DEFAULT, openPorts);
  if (!(await firewalls.open(await firewalls.compare([...machines.values()])))) return;
  const elected = waitFor(
    { signal, timeoutMs: NODE_WAIT_MS },
    async () => (await swarmAt(own)).Error === "" || undefined,
  );
  await withProgress(session, () => "the managers have no leader yet", elected);
}
