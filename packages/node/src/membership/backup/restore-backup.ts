import { join } from "node:path";
import type { SwarmRestore, SwarmRestoreRequest } from "@waggle/engine-api";
import { restoreGroup } from "@waggle/raft";
import { createRaftId } from "@waggle/swarm-identity";
import { otherManagers, restoreCluster } from "@waggle/swarm-manager/internal";
import { isStoreError, STATE_VERSION, type View } from "@waggle/swarm-state";
import { clusterOf, hostnameOf, sleep } from "@waggle/swarm-state/internal";
import { formatAddress, parseAddress } from "@waggle/transport";
import * as z from "zod";
import { NodeError } from "../../base/errors.ts";
import { writeIdentity } from "../../base/identity/identity-file.ts";
import { createLogKey, type Identity, identitySchema } from "../../base/identity/identity.ts";
import { parseUnlockKey } from "../../base/identity/autolock.ts";
import { FORMER_RAFT_IDS_MAX } from "../../base/limits.ts";
import type { Platform } from "../../base/platform.ts";
import { JOIN_TIMEOUT_MS } from "../../protocols/limits.ts";
import { openNodeNetwork } from "../../peer/network/node-network.ts";
import { createDetachedState } from "../../manager/raft/rebuild-log.ts";
import {
  chooseNewAddresses,
  type MemberAddresses,
  memberAddresses,
} from "../../peer/network/member-addresses.ts";
import type { NodeContext } from "../../base/context.ts";
import { BlobFiles } from "../../manager/artifacts/blob-files.ts";
import { BLOB_FOLDER, deleteMemberData, logFolderOf, undoOnFailure } from "../../member-files.ts";
import { type Member, startMember } from "../member.ts";
import { restoreBlobs, SectionReader } from "./backup-blobs.ts";
import { openBackup } from "./backup-file.ts";
import { damaged } from "./frames.ts";

/** How often a restore checks whether its node is ready for the volumes. */
const RESTORED_CHECK_MS = 100;

/** The first part of a backup: the manager that made it. */
const originSchema = z.object({ index: z.number(), term: z.number(), identity: z.string() });

interface LoadedBackup {
  readonly state: ReturnType<typeof createDetachedState>;
  readonly last: { readonly index: number; readonly term: number };
  readonly identity: Identity;
  readonly createdAtMs: number;
  /** How many artifacts have all their blobs in the file. */
  readonly saved: number;
}

/**
 * Makes this node the only manager of the backup's swarm. It takes the id and the certificate of
 * the manager that made the backup, so that the workers accept it. Writing the identity file is the
 * commit point: a crash before it leaves an empty node.
 * @throws NodeError; nothing changed then, except that blobs may wait for the next attempt.
 */
export async function restoreBackup(
  context: NodeContext,
  request: SwarmRestoreRequest,
): Promise<{ readonly member: Member; readonly result: SwarmRestore }> {
  const { dataDirectory, platform, logger } = context;
  const { disk } = platform;
  const backup = await load(platform, request, new BlobFiles(disk, dataDirectory));
  const { state } = backup;
  const { listen, advertise } = await chooseNewAddresses(context, request);
  if (!request.withoutNodes) await assertManagersLost(platform, state.store.view());
  const content = contentOf(backup);
  const network = await openNodeNetwork(context, listen);
  const member = await undoOnFailure(context, network, async () => {
    const identity = identityAt(memberAddresses(network.address, advertise), backup, platform);
    const { nodeId, manager, advertiseAddress: address } = identity;
    const self = { nodeId, raftId: manager.raftId, address };
    await deleteMemberData(disk, dataDirectory, [BLOB_FOLDER]);
    const log = { to: join(dataDirectory, logFolderOf(manager)), keys: manager, self };
    const volumesOfMs = request.awaitVolumes === true ? backup.createdAtMs : undefined;
    const options = { ...request, volumesOfMs, backupAtMs: backup.createdAtMs };
    const group = state.newGroup(log, () => restoreCluster(state.store, self, options));
    await restoreGroup({ ...group, last: backup.last });
    await writeIdentity(disk, dataDirectory, identity);
    return startMember(context, { network, identity, isFirst: false, availability: "active" });
  });
  // The restore is done. This only lets the next command find a leader.
  await member.manager?.hasQuorum(JOIN_TIMEOUT_MS).catch(() => false);
  if (request.awaitVolumes === true) await untilReady(member, platform);
  logger.warn("restored the swarm from a backup", { createdAt: new Date(backup.createdAtMs) });
  return { member, result: { ...content, address: member.identity.advertiseAddress } };
}

/**
 * Waits until this node is ready. An import needs this machine's description rather than the
 * restored one.
 */
async function untilReady({ manager, identity }: Member, { clock }: Platform): Promise<void> {
  for (let waitedMs = 0; waitedMs < JOIN_TIMEOUT_MS; waitedMs += RESTORED_CHECK_MS) {
    if (manager?.store.view().get("node", identity.nodeId)?.status.state === "ready") return;
    await sleep(clock, RESTORED_CHECK_MS);
  }
}

/** A dry run: checks only the file and the key, so it works on every node. @throws NodeError */
export async function describeBackup(
  platform: Platform,
  request: SwarmRestoreRequest,
): Promise<SwarmRestore> {
  return { ...contentOf(await load(platform, request)), address: "" };
}

async function load(
  platform: Platform,
  { file, key }: SwarmRestoreRequest,
  blobs?: BlobFiles,
): Promise<LoadedBackup> {
  const { header, parts } = await openBackup(file, parseUnlockKey(key));
  const { value: first } = await parts.next();
  try {
    if (first === undefined) throw damaged("it is empty");
    if (header.stateVersion > STATE_VERSION) {
      const message =
        "the backup was made with a later release. Nothing changed. Update this node.";
      throw new NodeError("invalid-argument", message);
    }
    if (header.swarmId !== undefined) {
      const message = "this backup has volumes. Nothing changed. Use `swarm-node restore`.";
      throw new NodeError("invalid-argument", message);
    }
    const { identity, ...last } = originSchema.parse(JSON.parse(first.toString()));
    const state = createDetachedState(platform);
    const sections = new SectionReader(parts);
    await state.store.restore(last.index, sections.next());
    const saved = await restoreBlobs(sections, state.store.view(), blobs);
    const { createdAtMs } = header;
    return {
      state,
      last,
      identity: identitySchema.parse(JSON.parse(identity)),
      createdAtMs,
      saved,
    };
  } catch (cause) {
    throw isStoreError(cause) ? damaged("its state cannot be read", { cause }) : cause;
  } finally {
    await parts.return();
  }
}

function contentOf({
  state,
  identity,
  createdAtMs,
  saved,
}: LoadedBackup): Omit<SwarmRestore, "address"> {
  const view = state.store.view();
  const removed = otherManagers(view, identity.nodeId);
  const named = view.count("artifact");
  return {
    ...(named > 0 && { artifacts: { named, saved } }),
    nodeId: identity.nodeId,
    createdAtMs,
    removedManagers: removed.map((node) => hostnameOf(node) || node.id),
    workers: view.count("node") - removed.length - 1,
    services: view.count("service"),
    secrets: view.count("secret"),
    autolock: clusterOf(view)?.keys?.unlock !== undefined,
  };
}

function identityAt(
  addresses: MemberAddresses,
  { identity, state }: LoadedBackup,
  { random }: Platform,
): Identity & { readonly manager: NonNullable<Identity["manager"]> } {
  const { nodeId, trust, manager: before } = identity;
  const raftId = createRaftId(random.bytes);
  const unlockKey = clusterOf(state.store.view())?.keys?.unlock;
  const former = before === undefined ? [] : [...(before.formerRaftIds ?? []), before.raftId];
  return {
    ...identity,
    ...addresses,
    trust: trust && { ...trust, unlockKey },
    manager: {
      ...before,
      raftId,
      logKey: createLogKey(random),
      unlockKey,
      formerRaftIds: former.slice(-FORMER_RAFT_IDS_MAX),
    },
    managers: [{ nodeId, raftId, address: addresses.advertiseAddress }],
  };
}

/**
 * Checks that the old managers are gone. A restored manager contacts the old nodes. If their swarm
 * still works, workers would get two different states.
 */
async function assertManagersLost(platform: Platform, view: View): Promise<void> {
  const managers = [...view.list("node")].flatMap((node) =>
    node.manager === undefined ? [] : [{ node, address: parseAddress(node.manager.address) }],
  );
  const probes = await Promise.allSettled(
    managers.map(({ address }) => platform.network.probe(address)),
  );
  const found = managers[probes.findIndex(({ status }) => status === "fulfilled")];
  if (found === undefined) return;
  throw new NodeError(
    "already-member",
    `The manager ${hostnameOf(found.node)} seems to run: ${formatAddress(found.address)} accepts connections. Nothing changed.` +
      " If its swarm does not work, run `swarm-node doctor` there. To restore a separate" +
      " copy of the swarm, add --without-nodes.",
  );
}
