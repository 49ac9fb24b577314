import { join } from "node:path";
import type { NodeContext } from "./base/context.ts";
import { ignoreMissing } from "./base/errors.ts";
import { removeIdentity } from "./base/identity/identity-file.ts";
import type { Identity, ManagerKeys } from "./base/identity/identity.ts";
import type { Disk } from "./base/platform.ts";
import { KNOWN_PEERS_FILE } from "./peer/gossip/known-peers.ts";
import { ADDRESS_FILE } from "./peer/network/address-record.ts";
import type { NodeNetwork } from "./peer/network/node-network.ts";
import { LEASES_FILE } from "./protocols/leases/lease-file.ts";
import { WIREGUARD_KEY_FILE } from "./task-networks/overlay/stored-key.ts";
import { stopLeftoverRelay } from "./task-networks/relay/start-node-relay.ts";

/** The folder of the Raft log and snapshots of a new manager. */
const FIRST_LOG_FOLDER = "raft";
const LOG_FOLDER = /^raft(?:-[0-9]{1,16})?$/;

/**
 * Matches witness files, which record how far a Raft log has advanced, so that a lost log is
 * detected. The name contains the log's folder and the Raft id.
 */
const WITNESS = /^witness-(raft(?:-[0-9]+)?)\.[0-9]+$/;

/** The folder of a manager's images and bundles. */
export const BLOB_FOLDER = "blobs";

/** The folder of the blobs that a worker keeps for others. */
export const SHARED_BLOB_FOLDER = "shared-blobs";

/**
 * What belongs to a membership in the data directory, in addition to its identity and Raft logs.
 */
const MEMBER_FILES = [
  "agent",
  "processes",
  "kept-logs",
  "last-path",
  "names.json",
  ADDRESS_FILE,
  KNOWN_PEERS_FILE,
  LEASES_FILE,
  WIREGUARD_KEY_FILE,
  BLOB_FOLDER,
  SHARED_BLOB_FOLDER,
] as const;

/** The folder of a manager's Raft log and snapshots, in the data directory. */
export function logFolderOf({ logFolder }: ManagerKeys): string {
  return logFolder ?? FIRST_LOG_FOLDER;
}

/** The path of the file that reveals a lost log. */
export function witnessFilePath(dataDirectory: string, manager: ManagerKeys): string {
  return join(dataDirectory, `witness-${logFolderOf(manager)}.${manager.raftId}`);
}

/**
 * Whether the identity shows that this manager has had a log. Data from before 0.2.0 has no
 * witness. A manager learns of its own membership only from its log, except the first one, which
 * has no keys before its log exists.
 */
export function hadLog({ manager, managers, credentials, nodeKey }: Identity): boolean {
  if (credentials === undefined && nodeKey === undefined) return false;
  return managers.some(({ raftId }) => raftId === manager?.raftId);
}

/** Deletes Raft logs and their witnesses, those that a recovery left as a backup included. */
export async function deleteLogs(
  disk: Disk,
  dataDirectory: string,
  keep: readonly string[] = [],
): Promise<void> {
  for (const name of await listDirectory(disk, dataDirectory)) {
    const folder = WITNESS.exec(name)?.[1] ?? name;
    if (!LOG_FOLDER.test(folder) || keep.includes(folder)) continue;
    await disk.remove(join(dataDirectory, name));
  }
}

/** The folders of all Raft logs in the data directory. */
export async function listLogFolders(disk: Disk, directory: string): Promise<readonly string[]> {
  return (await listDirectory(disk, directory)).filter((name) => LOG_FOLDER.test(name));
}

async function listDirectory(disk: Disk, directory: string): Promise<readonly string[]> {
  return (await disk.list(directory).catch(ignoreMissing)) ?? [];
}

/**
 * Deletes all data of a membership. Also called before a node becomes a member, because a crash
 * while leaving can leave an old log behind.
 */
export async function deleteMemberData(
  disk: Disk,
  dataDirectory: string,
  keep: readonly string[] = [],
): Promise<void> {
  await removeIdentity(disk, dataDirectory);
  await deleteLogs(disk, dataDirectory);
  await stopLeftoverRelay(disk, dataDirectory);
  for (const name of MEMBER_FILES) {
    if (!keep.includes(name)) await disk.remove(join(dataDirectory, name));
  }
}

/** Runs `become`. If it fails, closes the network and deletes the stored data. */
export async function undoOnFailure<T>(
  { dataDirectory, platform: { disk } }: NodeContext,
  network: NodeNetwork,
  become: () => Promise<T>,
): Promise<T> {
  try {
    return await become();
  } catch (error) {
    await network.close();
    await deleteMemberData(disk, dataDirectory);
    throw error;
  }
}
