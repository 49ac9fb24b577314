import type {
  LocalSwarmStatus,
  SwarmInitRequest,
  SwarmPort,
  SwarmRecovery,
  SwarmRecoveryRequest,
  SwarmRestore,
  SwarmRestoreRequest,
} from "@waggle/engine-api";
import { authorityFingerprint, formatJoinToken, swarmFingerprint } from "@waggle/swarm-identity";
import { NodeError } from "../base/errors.ts";
import { resumeUnlessDuplicate } from "../membership/duplicate-node.ts";
import { unlockIdentity } from "../base/identity/identity-file.ts";
import { formatUnlockKey, LOCKED, parseUnlockKey } from "../base/identity/autolock.ts";
import type { RunningManager } from "../manager/manager.ts";
import type { NodeState } from "../membership/node-state.ts";
import { renewAddresses } from "../peer/network/member-addresses.ts";
import type { NodeContext } from "../base/context.ts";
import { deleteMemberData } from "../member-files.ts";
import { preemptibleUpload } from "../membership/backup/preemptible-upload.ts";
import { initSwarm } from "../membership/init-swarm.ts";
import { joinSwarm } from "../membership/join-swarm.ts";
import { leaveSwarm, stepDown } from "../membership/leave-swarm.ts";
import { managerProblem } from "../membership/manager-outage.ts";
import { stopLockedTasks } from "../worker/worker.ts";

const ALREADY_MEMBER =
  'This node is already part of a swarm. Use "docker swarm leave" to leave this swarm and join another one.';

const NO_LEADER =
  "The swarm does not have a leader. Its tasks continue. Start more than half of the managers, and check that they reach" +
  " each other. They then elect one automatically. Only if most are permanently lost, see `swarm-node init --help`.";

/** Reads and changes this node's membership, one change at a time. */
export function createSwarmPort(context: NodeContext, state: NodeState): SwarmPort {
  const whenUnlocked = <T>(change: () => Promise<T>): Promise<T> =>
    state.exclusively(() => {
      if (state.locked !== undefined) throw new NodeError("locked", LOCKED);
      if (state.copy !== undefined) throw new NodeError("already-member", state.copy.problem);
      // The existing member failed to restart. A new membership would delete its data.
      if (state.error !== "") throw new NodeError("unavailable", state.error);
      return change();
    });
  return {
    status: () => statusOf(context, state),
    init: (request) => whenUnlocked(() => init(context, state, request)),
    recover: (request) => whenUnlocked(() => recover(context, state, request)),
    join: (request) =>
      whenUnlocked(async () => {
        if (state.member !== undefined) throw new NodeError("already-member", ALREADY_MEMBER);
        state.member = await joinSwarm(context, request);
      }),
    leave: ({ force }) =>
      state.exclusively(async () => {
        await leave(context, state, force);
        await context.tenancy?.left();
      }),
    joinTokens: () => joinTokens(state),
    dashboardLink: () => dashboardLink(state),
    unlockKey: () => unlockKey(state),
    unlock: (key) => state.exclusively(() => unlock(context, state, key)),
    backup: async (key, options) =>
      (await context.platform.load(import("../membership/backup/create-backup.ts"))).createBackup(
        state.member,
        key,
        options?.withLayers,
      ),
    restore: async (request) =>
      // A dry run can last long, and must not hold up a promotion or a restart of the member.
      request.dryRun
        ? (await loadRestore(context)).describeBackup(context.platform, request)
        : whenUnlocked(() => restore(context, state, request)),
  };
}

function requireManager({ member }: NodeState): RunningManager {
  if (member?.manager !== undefined) return member.manager;
  throw new NodeError("not-manager", "This node is not a swarm manager.");
}

function dashboardLink({ member }: NodeState): string {
  if (member?.dashboard !== undefined) return member.dashboard.link();
  throw new NodeError(
    "unavailable",
    "this manager serves no dashboard. Start it without `--dashboard-addr none`",
  );
}

/** Returns the join tokens. They keep their old form while nodes dial with shared keys. */
async function joinTokens(state: NodeState): ReturnType<SwarmPort["joinTokens"]> {
  const { joinSecrets, authority } = await requireManager(state).control.getCluster();
  const secret = state.member?.identity.manager?.swarmSecret;
  const isShared = authority === undefined || authority.upgrade?.stage === "issuing";
  const swarm =
    isShared && secret !== undefined
      ? { fingerprint: swarmFingerprint(secret) }
      : {
          fingerprint: authorityFingerprint(authority?.root.certificate ?? ""),
          pinsAuthority: true,
        };
  return {
    worker: formatJoinToken({ ...swarm, secret: joinSecrets.worker }),
    manager: formatJoinToken({ ...swarm, secret: joinSecrets.manager }),
  };
}

async function unlockKey(state: NodeState): Promise<string> {
  await requireManager(state).control.getCluster();
  // Wait for any queued change in which this manager encrypts its identity with a new key.
  const member = await state.inTurn(() => Promise.resolve(state.member));
  const key = member?.identity.trust?.unlockKey;
  const text = key === undefined ? "" : formatUnlockKey(key);
  if (member?.storedIdentity.manager?.unlockKey === key) return text;
  throw new NodeError(
    "unavailable",
    `The unlock key of the swarm is now ${text || "deleted"}, but this manager could not apply that to its disk yet. Its log` +
      ' names the cause. Keep the former key too, until "docker swarm unlock-key" works here.',
  );
}

async function unlock(context: NodeContext, state: NodeState, key: string): Promise<void> {
  if (state.locked === undefined) return;
  await resumeUnlessDuplicate(context, state, unlockIdentity(state.locked, parseUnlockKey(key)));
  state.locked = undefined;
}

function statusOf({ conditions }: NodeContext, state: NodeState): LocalSwarmStatus {
  const { member, locked } = state;
  if (member === undefined) {
    const problem = state.copy?.problem ?? state.error;
    const unlocked = problem === "" ? "inactive" : "error";
    return {
      state: locked === undefined ? unlocked : "locked",
      nodeId: "",
      nodeAddress: "",
      controlAvailable: false,
      error: locked === undefined ? problem : LOCKED,
      managers: [],
    };
  }
  const { identity, manager } = member;
  const error = state.error || member.problem || managerProblem(conditions);
  const hasLeader = manager?.hasLeader() ?? true;
  const notice = conditions.all().find(({ kind }) => kind === "address" || kind === "release");
  return {
    state: error === "" ? "active" : "error",
    nodeId: identity.nodeId,
    nodeAddress: identity.advertiseAddress.replace(/:\d+$/, ""),
    controlAvailable: manager?.hasLeader() ?? false,
    error: error || (notice?.message ?? (hasLeader ? "" : NO_LEADER)),
    ...(state.error === "" && member.wasRemoved && { errorReason: "removed" }),
    aloneSinceMs: member.problem === "" ? member.agent.aloneSinceMs() : undefined,
    raft: manager?.raftStatus(),
    managers: member.knownManagers(),
  };
}

async function init(
  context: NodeContext,
  state: NodeState,
  request: SwarmInitRequest,
): Promise<string> {
  if (request.forceNewCluster) {
    if (request.availability !== "active") {
      throw new NodeError(
        "invalid-argument",
        "A recovered swarm keeps the availability of its nodes. Nothing changed. Leave out `--availability`, and use" +
          " `docker node update` afterwards.",
      );
    }
    if (request.newCluster !== undefined) {
      throw new NodeError(
        "invalid-argument",
        "A recovered swarm keeps its settings and address pool. Nothing changed. Leave out these options, and use" +
          " `docker swarm update` afterwards.",
      );
    }
    return (await recover(context, state, { ...request, dryRun: false })).nodeId;
  }
  if (state.member !== undefined) throw new NodeError("already-member", ALREADY_MEMBER);
  state.member = await initSwarm(context, request);
  return state.member.identity.nodeId;
}

async function recover(
  context: NodeContext,
  state: NodeState,
  request: SwarmRecoveryRequest,
): Promise<SwarmRecovery> {
  // Imported lazily, so that a worker never loads manager code.
  const { assertQuorumLost, planRecovery, requireSurvivor } = await context.platform.load(
    import("../membership/plan-recovery.ts"),
  );
  const { recoverSwarm } = await context.platform.load(import("../membership/recover-swarm.ts"));
  const survivor = requireSurvivor(state.member);
  const { identity } = survivor;
  const addresses = await renewAddresses(request, identity, context.platform.network);
  await assertQuorumLost(survivor, {
    isMoving: addresses.advertiseAddress !== identity.advertiseAddress,
  });
  return {
    ...planRecovery(survivor),
    backup: request.dryRun ? "" : await recoverSwarm(context, state, { survivor, addresses }),
  };
}

function loadRestore({ platform }: NodeContext) {
  return platform.load(import("../membership/backup/restore-backup.ts"));
}

async function restore(
  context: NodeContext,
  state: NodeState,
  request: SwarmRestoreRequest,
): Promise<SwarmRestore> {
  const { restoreBackup } = await loadRestore(context);
  if (state.member !== undefined) {
    throw new NodeError(
      "already-member",
      "This node is already part of a swarm. Nothing changed. Restore on a node that is in no swarm, or add --dry-run to" +
        " check the backup.",
    );
  }
  const file = preemptibleUpload(request.file, state, context.platform.clock);
  const { member, result } = await restoreBackup(context, { ...request, file });
  state.member = member;
  return result;
}

async function leave(context: NodeContext, state: NodeState, force: boolean): Promise<void> {
  const { member, locked, copy } = state;
  if (copy !== undefined) {
    // Delete only local files: the membership and the containers with this node id may belong to
    // the original node.
    await deleteMemberData(context.platform.disk, context.dataDirectory);
    copy.stop();
    state.copy = undefined;
    return;
  }
  if (locked !== undefined) {
    if (!force) {
      throw new NodeError(
        "locked",
        "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.",
      );
    }
    await stopLockedTasks(context, locked);
    await deleteMemberData(context.platform.disk, context.dataDirectory);
    state.locked = undefined;
    return;
  }
  if (member === undefined) throw new NodeError("not-member", "This node is not part of a swarm");
  await stepDown(member, { ...context, force });
  state.member = undefined;
  state.error = "";
  await leaveSwarm(context, member);
}
