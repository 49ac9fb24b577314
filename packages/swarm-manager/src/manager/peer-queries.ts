import type { Clock } from "../clock.ts";
import type { KnownManager, PeerDirectory } from "../membership/peer-directory.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import { peerClient } from "./calls.ts";

/** How long to wait for other managers to confirm that they have a quorum. */
const QUORUM_CHECK_TIMEOUT_MS = 5_000;

/** How one manager reaches the others. */
export interface PeerQueryOptions {
  readonly peers: Pick<PeerDirectory, "all">;
  readonly channels: Pick<ManagerChannels, "call">;
  readonly clock: Clock;
  /** Node id of this manager. */
  readonly selfId: string;
}

/**
 * Returns another manager that reports a quorum before the deadline, or `undefined`. That quorum
 * need not include this manager: it may be cut off, or the others may have removed it.
 */
export function findQuorum(options: PeerQueryOptions): Promise<KnownManager | undefined> {
  const { peers, selfId, channels, clock } = options;
  const others = peers.all().filter(({ nodeId }) => nodeId !== selfId);
  const abort = new AbortController();
  return new Promise<KnownManager | undefined>((resolve) => {
    abort.signal.addEventListener(
      "abort",
      clock.setTimer(QUORUM_CHECK_TIMEOUT_MS, () => resolve(undefined)),
    );
    const requests = others.map(async (manager) => {
      const peer = peerClient(channels, manager.raftId);
      if (await peer.confirmQuorum(null, { signal: abort.signal })) resolve(manager);
    });
    // A manager whose call fails is down, or has no quorum either.
    void Promise.allSettled(requests).then(() => resolve(undefined));
  }).finally(() => abort.abort());
}
