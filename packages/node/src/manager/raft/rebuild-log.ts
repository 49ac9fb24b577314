import { type NewGroupOptions, nodeId, recoverGroup, type StateMachine } from "@waggle/raft";
import type { KnownManager } from "@waggle/swarm-manager";
import { recoverCluster } from "@waggle/swarm-manager/internal";
import { createSwarmStore } from "@waggle/swarm-state";
import type { Platform } from "../../base/platform.ts";
import { type LogKeys, openLog } from "./open-log.ts";
import { createStoreStateMachine } from "./state-machine.ts";

type LogPlatform = Pick<Platform, "clock" | "disk">;

/** The log of a new Raft group. */
interface NewLog {
  /** Its directory. */
  readonly to: string;
  readonly keys: LogKeys;
  /** This node in the new group, with a Raft id that no member ever had. */
  readonly self: KnownManager;
}

export interface RebuildLogOptions extends NewLog {
  /** Directory of the log that lost its quorum. It is not changed. */
  readonly from: string;
}

/**
 * Writes the log of a new Raft group with the state of the old one, and this node as its only
 * manager. Nothing refers to the new log yet when this resolves.
 * @throws like `recoverGroup`; ControlError if the log has no state of this node's swarm.
 */
export async function rebuildLog(
  platform: LogPlatform,
  { from, ...log }: RebuildLogOptions,
): Promise<void> {
  const { store, newGroup } = createDetachedState(platform);
  const options = newGroup(log, () => recoverCluster(store, log.self));
  const clock = { ...platform.clock, now: platform.clock.awake };
  await recoverGroup({
    ...options,
    clock,
    from: await openLog(platform.disk, from, () => log.keys),
  });
}

/**
 * An empty store without a Raft group. `newGroup` returns the options for a group that starts from
 * its state, after `change` has written to it.
 */
export function createDetachedState({ clock, disk }: LogPlatform) {
  let apply: Parameters<NonNullable<NewGroupOptions["amend"]>>[0];
  const propose = async (data: Uint8Array): Promise<number> => {
    // The store expects the entry after this call has returned.
    await Promise.resolve();
    return (await apply(data)).index;
  };
  const store = createSwarmStore({ proposer: { propose }, now: clock.now });
  const newGroup = (
    { to, keys, self }: NewLog,
    change: () => Promise<unknown>,
  ): NewGroupOptions & { readonly stateMachine: StateMachine } => ({
    id: nodeId(self.raftId),
    nowMs: Math.floor(clock.now()),
    stateMachine: createStoreStateMachine(store, clock),
    to: () => openLog(disk, to, () => keys),
    amend: (applyNext) => {
      apply = applyNext;
      store.startLeading();
      return change();
    },
  });
  return { store, newGroup };
}
