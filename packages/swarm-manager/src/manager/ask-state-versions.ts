import { STATE_VERSION, type SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import { isControlError } from "../errors.ts";
import { peerClient } from "./calls.ts";
import { STATE_VERSION_ANSWER_MS } from "./limits.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";

/** Options of {@link askStateVersions}. */
export interface AskStateVersionsOptions {
  readonly store: Pick<SwarmStore, "view">;
  readonly channels: Pick<ManagerChannels, "call">;
  readonly clock: Clock;
  /** Node id of this manager. */
  readonly selfId: string;
}

/**
 * Asks every manager for its state version, since a leader of an earlier release does not store it. Returns the
 * versions by node id. For managers that do not answer in time, returns the stored version.
 */
export async function askStateVersions(
  options: AskStateVersionsOptions,
): Promise<ReadonlyMap<string, number>> {
  const { store, channels, clock, selfId } = options;
  const abort = new AbortController();
  const cancel = clock.setTimer(STATE_VERSION_ANSWER_MS, () => abort.abort());
  const ask = async (raftId: number, stored: number): Promise<number> => {
    try {
      return await peerClient(channels, raftId).getStateVersion(null, { signal: abort.signal });
    } catch (error) {
      return isControlError(error) && error.code === "unimplemented" ? 1 : stored;
    }
  };
  const answers: Promise<readonly [string, number]>[] = [];
  for (const { id, manager } of store.view().list("node")) {
    if (manager === undefined) continue;
    const version = id === selfId ? STATE_VERSION : ask(manager.raftId, manager.stateVersion ?? 1);
    answers.push(Promise.resolve(version).then((known) => [id, known]));
  }
  try {
    return new Map(await Promise.all(answers));
  } finally {
    cancel();
  }
}
