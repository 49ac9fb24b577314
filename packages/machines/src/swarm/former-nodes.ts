import type { Client, NodeJson, PinnedVolumeJson } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { sshAddressOf } from "@waggle/client/internal/machines";
import { NODE_WAIT_MS } from "../limits.ts";
import { type Session, withProgress } from "../session.ts";
import { nameOf } from "./inventory.ts";
import { demote, isManager } from "./roles.ts";

/** What identifies a machine. */
export interface MachineIdentity {
  /** The id of its current node. Empty if that is in no swarm. */
  readonly id: string;
  readonly url: string;
  readonly hostname: string;
  readonly addresses: readonly (string | undefined)[];
}

/** Whether the swarm's node was on this machine, before that was reinstalled or left. */
export function wasOn(node: NodeJson, { id, url, hostname, addresses }: MachineIdentity): boolean {
  if (node.ID === id) return false;
  const hasAddress = node.Status.Addr !== undefined && addresses.includes(node.Status.Addr);
  return (
    sshAddressOf(node)?.url === url ||
    (hasAddress && (isManager(node) || nameOf(node) === hostname))
  );
}

/**
 * The volumes whose data would be lost with the node: its own, and those of which it has the only
 * copy.
 */
export async function listVolumesAtRisk(
  client: Pick<Client, "volumes">,
  { ID }: NodeJson,
): Promise<PinnedVolumeJson[]> {
  return (await client.volumes.list()).filter(
    (volume) =>
      [volume.Node, volume.Move?.To].some((node) => node?.ID === ID) ||
      (isStranded(volume) && volume.Standby?.Copy?.Node.ID === ID),
  );
}

/** Whether the volume's node is down, or was removed. */
export function isStranded({ Node: node }: PinnedVolumeJson): boolean {
  return node?.State === "down" || node?.State === "removed";
}

/**
 * Demotes and removes the former nodes of a machine, so that it can join at their address. A node
 * that still runs is another machine. One with pinned volumes stays too, because only the user
 * knows where their data is. Resolves to these volumes.
 */
export async function retireFormerNodes(
  client: Client,
  machine: MachineIdentity,
  session: Session,
): Promise<PinnedVolumeJson[]> {
  const lost: PinnedVolumeJson[] = [];
  for (const { ID: id } of (await client.nodes.list()).filter((node) => wasOn(node, machine))) {
    const whenDown = waitFor({ signal: session.signal, timeoutMs: NODE_WAIT_MS }, async () => {
      const now = await client.nodes.inspect(id);
      return now.Status.State === "ready" ? undefined : now;
    });
    const node = await withProgress(
      session,
      () => `the former node ${id} still counts as ready`,
      whenDown,
    );
    if (node === undefined) continue;
    session.say(`The swarm still has the former node of this machine, ${nameOf(node)} (${id}).`);
    await demote(client, node, session);
    const volumes = await listVolumesAtRisk(client, node);
    lost.push(...volumes);
    if (volumes.length > 0) continue;
    await client.nodes.remove(id, { force: true });
    session.say("Removed it.");
  }
  return lost;
}
