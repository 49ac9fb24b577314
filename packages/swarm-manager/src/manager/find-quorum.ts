import type { Clock } from "../clock.ts";
import { withResolvers } from "../internal/with-resolvers.ts";
import { peerClient } from "./calls.ts";
import { QUORUM_ANSWER_MS } from "./limits.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import type { KnownManager, PeerDirectory } from "../membership/peer-directory.ts";

/** Options of {@link findQuorum}. */
export interface FindQuorumOptions {
  readonly peers: Pick<PeerDirectory, "all">;
  /** Node id of this manager. */
  readonly selfId: string;
  readonly channels: Pick<ManagerChannels, "call">;
  readonly clock: Clock;
}

/**
 * Returns one of the other managers that has a quorum, or `undefined` if none says so in time. That quorum need not include
 * this manager: it may be cut off, or the others may have removed it.
 */
export async function findQuorum({
  peers,
  selfId,
  channels,
  clock,
}: FindQuorumOptions): Promise<KnownManager | undefined> {
  const abort = new AbortController();
  const { promise: first, resolve } = withResolvers<KnownManager | undefined>();
  const cancel = clock.setTimer(QUORUM_ANSWER_MS, () => resolve(undefined));
  const others = peers.all().filter(({ nodeId }) => nodeId !== selfId);
  const asked = others.map(async (manager) => {
    try {
      const peer = peerClient(channels, manager.raftId);
      if (await peer.confirmQuorum(null, { signal: abort.signal })) resolve(manager);
    } catch {
      // It is down, or has no quorum either.
    }
  });
  void Promise.all(asked).then(() => resolve(undefined));
  const found = await first;
  cancel();
  abort.abort();
  return found;
}
