import { type ManagerMembership, STATE_VERSION, type SwarmStore } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import type { Clock } from "../clock.ts";
import { isControlError } from "../errors.ts";
import type { KnownManager, PeerDirectory } from "../membership/peer-directory.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import { peerClient } from "./calls.ts";

/**
 * Time for the managers to report their state versions, before an error names those that need an
 * update.
 */
const STATE_VERSION_TIMEOUT_MS = 1_000;
/** How long to wait for other managers to confirm that they have a quorum. */
const QUORUM_CHECK_TIMEOUT_MS = 5_000;

/** How one manager reaches the others. */
export interface PeerQueryOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly peers: Pick<PeerDirectory, "all">;
  readonly channels: Pick<ManagerChannels, "call">;
  readonly clock: Clock;
  /** Node id of this manager. */
  readonly selfId: string;
  /** Whether this manager holds the state version. */
  readonly isHeld?: boolean | undefined;
}

/**
 * Asks every manager for its state version, since a leader of an earlier release does not store it.
 * Returns the versions by node id. For managers that do not respond in time, returns the stored
 * version.
 */
export function fetchStateVersions(
  options: PeerQueryOptions,
): Promise<ReadonlyMap<string, number>> {
  const { store, channels, clock, selfId } = options;
  return withDeadline(clock, STATE_VERSION_TIMEOUT_MS, async (signal) => {
    const fetchVersion = async (
      id: string,
      { raftId, stateVersion = 1 }: ManagerMembership,
    ): Promise<[string, number]> => {
      if (id === selfId) return [id, options.isHeld === true ? stateVersion : STATE_VERSION];
      try {
        return [id, await peerClient(channels, raftId).getStateVersion(null, { signal })];
      } catch (error) {
        return [id, isControlError(error) && error.code === "unimplemented" ? 1 : stateVersion];
      }
    };
    const answers = [...store.view().list("node")].flatMap(({ id, manager }) =>
      manager === undefined ? [] : [fetchVersion(id, manager)],
    );
    return new Map(await Promise.all(answers));
  });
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
