import type { Node } from "@waggle/swarm-state";
import type { LeaderContext } from "../../../loop/reconcilers.ts";
import type { GossipPort } from "../../../ports/gossip.ts";
import type { RaftPort } from "../../../ports/raft.ts";
import type { LeasePort } from "../../../ports/volumes.ts";
import { requestCopy } from "../standby/fields.ts";
import type { LeaseContacts } from "./contacts.ts";
import {
  concernsLeases,
  recordBrokenLinks,
  recordReport,
  updateFor,
  volumesOn,
} from "./lease-state.ts";
import { recordOutages } from "./outages.ts";
import { PathWatch } from "./path-watch.ts";

export interface LeaseContext extends LeaderContext {
  /** Resolves when a quorum has confirmed the leader. */
  readonly barrier: () => Promise<void>;
  readonly self: { readonly nodeId: string };
  readonly raft: Pick<RaftPort, "transferLeadership">;
  readonly gossip: Pick<GossipPort, "stateOf">;
}

/**
 * Returns the function that gets a node's report, records it, and sends the node its leases. It
 * also records that a node does not answer, and then rejects.
 */
export function createExchange(
  { store, clock, barrier, newId, self, raft, gossip, logger }: LeaseContext,
  port: LeasePort,
  contacts: LeaseContacts,
): (node: Node) => Promise<void> {
  const leadsSinceMs = clock.now();
  /** The nodes of which this leader does not know what has happened while there was none. */
  const inherited = new Set(
    [...store.view().listBy("volume", "state", "standby")]
      .filter(concernsLeases)
      .map(({ nodeId }) => nodeId),
  );
  const paths = new PathWatch();

  /** For how long a node that has just answered may have been cut off from the leader or a peer. */
  function endedSilenceMs(node: Node): number | undefined {
    const times = [
      inherited.delete(node.id) ? clock.now() - leadsSinceMs : undefined,
      contacts.outOfReachMs(node.id),
      paths.reopenedAfterMs(node, clock.now()),
    ].filter((ms) => ms !== undefined);
    return times.length === 0 ? undefined : Math.max(...times);
  }

  async function exchange(node: Node): Promise<void> {
    const access = port.open(node);
    const isHolder = volumesOn(store.view(), node.id).some(({ standby }) => standby?.lease);
    const before = contacts.lastReportOf(node.id);
    const onFailure = async (error: unknown): Promise<never> => {
      await noteSilence(node.id);
      throw error;
    };
    contacts.ask(node.id);
    const report = await access.report({ isHolder }).catch(onFailure);
    const silentMs = endedSilenceMs(node);
    contacts.note(node.id, report);
    await store.update((tx) => {
      recordReport(tx, node.id, report, { newId, contacts });
      recordOutages(tx, node.id, { silentMs, isHeard: true });
      if (report.stopping === "shutdown" && before?.stopping !== "shutdown") {
        for (const volume of volumesOn(tx, node.id)) requestCopy(tx, volume);
      }
    });
    await barrier();
    await access.update(updateFor(store.view(), node.id, report)).catch(onFailure);
  }

  async function noteSilence(nodeId: string): Promise<void> {
    const silentMs = contacts.outOfReachMs(nodeId);
    if (silentMs === undefined) return;
    const isAlive = gossip.stateOf(nodeId) === "alive";
    const broken = await store.update((tx) => {
      recordOutages(tx, nodeId, { silentMs, isHeard: false });
      return recordBrokenLinks(tx, nodeId, { isAlive, contacts });
    });
    // One link then carries both renewals of a lease. Another manager may reach its holder.
    if (!broken.some(({ standbyId }) => standbyId === self.nodeId)) return;
    logger.warn(
      { nodeId },
      "handing over leadership, because the holder of a lease is out of reach",
    );
    await raft.transferLeadership();
  }

  return exchange;
}
