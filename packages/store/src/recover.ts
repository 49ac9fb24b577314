import { recoverGroup, restoreGroup } from "@waggle/raft";
import { openFileStore } from "@waggle/raft-storage/file";
import { createObjectStore, type Kinds } from "@waggle/swarm-state/store";
import { Directory } from "./directory.ts";
import { createMemberId } from "./member-ids.ts";
import { checkText, misuse } from "./options.ts";
import { createSystemPlatform, type Platform } from "./platform.ts";

/** Options of {@link recoverStore}. The first three are those of the member's `startStore`. */
export interface RecoverStoreOptions {
  readonly kinds: Kinds;
  readonly directory: string;
  readonly name: string;
  /**
   * The source of the data: the bytes of `store.raft.backup()` or a stream of them, or the path of
   * the folder with a Raft log. Default: this member's own log.
   */
  readonly from?: AsyncIterable<Uint8Array> | Uint8Array | string | undefined;
}

/**
 * Makes a stopped member the only member of a new group, with the data of its own log or of a
 * backup. Use it when the majority is lost for good. Stop all members first, and call it for only
 * one of them. Writes that the source lacks are lost. Earlier logs stay in the directory.
 * @throws StoreError `misuse`, `damaged`; RaftNodeError `invalid-argument` for a damaged backup;
 *   RaftStoreError, such as `locked`. The member is then unchanged.
 */
export function recoverStore(options: RecoverStoreOptions): Promise<void> {
  return recoverMember(options, createSystemPlatform());
}

/** Like {@link recoverStore}, on any platform. */
export async function recoverMember(
  { kinds, directory: path, name, from }: RecoverStoreOptions,
  { disk, random, clock }: Platform,
): Promise<void> {
  checkText("directory", path);
  checkText("name", name);
  const stateMachine = createObjectStore({ kinds });
  const directory = await Directory.open(path, disk);
  try {
    const record = await directory.load(name);
    const source = from ?? (record?.stage === "member" ? directory.logPath(record.id) : undefined);
    if (source === undefined) {
      throw misuse(
        `${path} has no current log. Nothing has changed. Recover another member, or pass a backup as from`,
      );
    }
    const id = createMemberId(name, random);
    const target = { id, stateMachine, to: () => directory.openLog(id, { mustExist: false }) };
    if (typeof source === "string") {
      const log = await openFileStore({ ...disk, directory: source, mustExist: true });
      await recoverGroup({ ...target, from: log, clock });
    } else {
      await restoreGroup({ ...target, backup: source });
    }
    await directory.save({ name, id, stage: "member", founders: [id], members: [] });
  } finally {
    await directory.close();
  }
}
