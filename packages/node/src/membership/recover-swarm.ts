import { join } from "node:path";
import { createRaftId } from "@waggle/swarm-identity";
import { messageOf, NodeError } from "../base/errors.ts";
import { readIdentity, unlockIdentity, writeIdentity } from "../base/identity/identity-file.ts";
import type { Identity, ManagerKeys } from "../base/identity/identity.ts";
import { FORMER_RAFT_IDS_MAX } from "../base/limits.ts";
import { JOIN_TIMEOUT_MS } from "../protocols/limits.ts";
import type { NodeState } from "./node-state.ts";
import { rebuildLog } from "../manager/raft/rebuild-log.ts";
import type { MemberAddresses } from "../peer/network/member-addresses.ts";
import type { NodeContext } from "../base/context.ts";
import { deleteLogs, logFolderOf } from "../member-files.ts";
import type { SurvivingManager } from "./plan-recovery.ts";
import { replaceMember } from "./restart-member.ts";

/**
 * Makes this manager the only one of its swarm, after most managers were lost. It stops, gets a new
 * Raft id and a new log with the state of the old one, and starts again. The tasks on this node run
 * on meanwhile.
 * @returns The directory of the old log, which is kept until the next recovery.
 * @throws NodeError
 */
export async function recoverSwarm(
  context: NodeContext,
  state: NodeState,
  {
    survivor,
    addresses,
  }: { readonly survivor: SurvivingManager; readonly addresses: MemberAddresses },
): Promise<string> {
  const { dataDirectory, logger } = context;
  const { disk } = context.platform;
  await survivor.stop({ tasks: "leave-running" });
  const before = survivor.identity;
  let identity = before;
  let failure: NodeError | undefined;
  try {
    identity = await storeRecovered(context, before, addresses);
  } catch (cause) {
    const message = `The swarm was not recovered, and nothing changed: ${messageOf(cause)}`;
    failure = new NodeError("unavailable", message, { cause });
  }
  const member = await replaceMember(context, state, identity);
  if (failure !== undefined) throw failure;
  const backup = logFolderOf(managerOf(before));
  if ((await member.manager?.hasQuorum(JOIN_TIMEOUT_MS)) === true) {
    await deleteLogs(disk, dataDirectory, [logFolderOf(managerOf(identity)), backup]);
  }
  const path = join(dataDirectory, backup);
  logger.warn("this manager is now the only one; the old log is kept as a backup", {
    backup: path,
  });
  return path;
}

/**
 * Stores a new log, and the identity that names it. Replacing the identity file is the commit
 * point: a crash before it leaves the old state in use, one after it the new state. The old log
 * gets a copy of the identity that belongs to it.
 * @returns The new identity. If it rejects, the old one is still in use.
 */
export async function storeRecovered(
  { dataDirectory, platform }: Pick<NodeContext, "dataDirectory" | "platform">,
  before: Identity,
  addresses: MemberAddresses,
): Promise<Identity> {
  const { disk, random } = platform;
  const { nodeId } = before;
  const manager = managerOf(before);
  const { formerRaftIds = [] } = manager;
  const raftId = createRaftId(random.bytes);
  const self = { nodeId, raftId, address: addresses.advertiseAddress };
  const identity: Identity = {
    ...before,
    ...addresses,
    manager: {
      ...manager,
      raftId,
      logFolder: `raft-${raftId}`,
      formerRaftIds: [...formerRaftIds, manager.raftId].slice(-FORMER_RAFT_IDS_MAX),
    },
    managers: [self],
  };
  const from = join(dataDirectory, logFolderOf(manager));
  const to = join(dataDirectory, logFolderOf(managerOf(identity)));
  try {
    await rebuildLog(platform, { from, to, keys: manager, self });
    await writeIdentity(disk, from, before);
    await disk.sync(dataDirectory);
  } catch (error) {
    await disk.remove(to);
    throw error;
  }
  try {
    await writeIdentity(disk, dataDirectory, identity);
  } catch (error) {
    // The file may have been replaced before the error. A restart would use what is on disk, so use
    // that here too.
    const stored = await readIdentity(disk, dataDirectory);
    const inUse = stored && unlockIdentity(stored, manager.unlockKey);
    if (inUse?.manager?.raftId !== raftId) throw error;
  }
  return identity;
}

function managerOf({ manager }: Identity): ManagerKeys {
  if (manager === undefined) throw new TypeError("this node is not a manager");
  return manager;
}
