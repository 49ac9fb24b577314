import type { RaftStore, SnapshotReader } from "@waggle/raft-storage";
import type { ReadOptions } from "../../node.ts";
import type { Replica } from "../replica.ts";
import { RaftNodeError } from "../../errors.ts";
import { SNAPSHOT_TIMEOUT_MS_DEFAULT } from "../../limits.ts";
import { type CallParts, checkCall } from "./call.ts";
import { membersOf } from "../base/members.ts";

/** Opens a stored snapshot that covers all applied entries, taking one first if necessary. */
export async function openFreshSnapshot(
  replica: CallParts & Pick<Replica, "applier" | "confState" | "snapshotter">,
  store: Pick<RaftStore, "openSnapshot">,
  options: ReadOptions,
): Promise<SnapshotReader> {
  const { clock, id } = replica.options;
  const { timeoutMs = SNAPSHOT_TIMEOUT_MS_DEFAULT } = options;
  const deadlineMs = clock.now() + timeoutMs;
  const index = replica.applier.applied;
  do {
    checkCall(replica, options);
    if (!membersOf(replica.confState).has(id)) {
      throw new RaftNodeError("not-a-member", "only a member of a group can take a snapshot");
    }
    const state = replica.snapshotter.request(index);
    if (state === "disk-full") {
      const message =
        "the disk has insufficient space for a snapshot; the log is unchanged. Free some space";
      throw new RaftNodeError("overloaded", message);
    }
    if (state === "taken") {
      const reader = await store.openSnapshot();
      // Check the index: a snapshot from the leader counts as taken before it is installed.
      if (reader !== undefined && reader.metadata.index >= index) return reader;
      await reader?.close();
    }
    await replica.turn();
  } while (clock.now() < deadlineMs);
  const message = `no snapshot was stored within ${timeoutMs} ms; check the disk and the state machine`;
  throw new RaftNodeError("timeout", message);
}
