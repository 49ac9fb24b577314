import { type Transaction, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import { isVolumeName, pathOfPin } from "@waggle/swarm-state/internal";
import { flag, list, optional, record, volumeSchema } from "@waggle/swarm-state/schema";
import { precondition } from "../../errors.ts";
import { otherMembersOf } from "../../planner/clusters/data.ts";
import { CLUSTER_MEMBERS_MAX } from "../../planner/limits.ts";
import { mayStillRun } from "../../planner/task-predicates.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import { anyText, requestId } from "../../requests.ts";
import { fetchHistory } from "./history.ts";
import { beginRestore, restorationsOf, validateRestore } from "./restore/begin.ts";
import { REMOVAL_MS_MAX } from "./limits.ts";
import { hasPendingWork, withoutMove } from "./leftovers.ts";
import { removeVolume } from "./remove.ts";
import { listVolumes, nodesWith, volumeView } from "./views.ts";
import { cancelCompanions, setNode, stopConsumers } from "./writes.ts";
import type { ReadMethods, WriteMethods } from "../../control/method.ts";
import { notPinnedError } from "./validate.ts";
import type {
  VolumeFailoverRequest,
  VolumeFailovers,
  VolumeHistories,
  VolumeRestoreRequest,
  VolumeRestores,
  VolumeMoveRequest,
  VolumeReads,
  VolumeRemovals,
  VolumeWrites,
} from "./api.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import { isReleasable } from "../../rules/standby.ts";
import { Sight } from "../users/view/sight.ts";
import { beginFailover } from "./failover/begin.ts";
import { beginMove } from "./move/begin.ts";
import { requireWholeCluster } from "./cluster-guard.ts";
import { fetchMemberRestorations } from "./restore/members.ts";

/** Time for the leader to begin a restore or a failover, which first asks the nodes. */
const RESTORE_REQUEST_TIMEOUT_MS = 20_000;

export const volumeReads: ReadMethods<VolumeReads> = {
  listVolumes: (view, request, context) => listVolumes(context, view, request),
  getVolume: (view, name, context) => {
    const found = volumeView(context, view, requireVolume(view, name));
    const others = otherMembersOf(view, [name]).flatMap(({ volumes }) => volumes);
    return others.length === 0
      ? found
      : { ...found, clusterVolumes: [...new Set(others.map((each) => each.name))] };
  },
};

export const volumeWrites: WriteMethods<VolumeWrites> = {
  moveVolume: {
    request: record<VolumeMoveRequest>({
      name: anyText,
      nodeId: requestId,
      replace: optional(flag),
      withoutCopy: optional(flag),
      alone: optional(flag),
      uploadId: optional(requestId),
    }),
    answer: volumeSchema,
    run: async ({ store, newId }, request) => {
      await store.update((tx) => {
        beginMove(tx, request, newId);
        requireWholeCluster(tx, request.name, request);
      });
      return requireVolume(store.view(), request.name);
    },
  },
  releaseVolume: {
    request: record({ name: anyText }),
    run: ({ store }, { name }) => store.update((tx) => release(tx, requireVolume(tx, name))),
  },
};

export const volumeRemovals: WriteMethods<VolumeRemovals> = {
  removeVolume: {
    request: record({ name: anyText, nodeId: optional(requestId) }),
    timeoutMs: REMOVAL_MS_MAX,
    run: removeVolume,
  },
};

export const volumeFailovers: WriteMethods<VolumeFailovers> = {
  failoverVolume: {
    request: record<VolumeFailoverRequest>({
      name: anyText,
      storeId: optional(requestId),
      allowDamage: optional(flag),
      alone: optional(flag),
    }),
    answer: volumeSchema,
    timeoutMs: RESTORE_REQUEST_TIMEOUT_MS,
    run: async (context, request) => {
      const { store, newId, caller } = context;
      if (isRestricted(caller)) {
        throw permissionDenied(caller, "start a service from a standby copy");
      }
      const history = await fetchHistory(context, store.view(), request.name);
      await store.update((tx) => {
        beginFailover(tx, request, { history, newId });
        requireWholeCluster(tx, request.name, request);
      });
      return requireVolume(store.view(), request.name);
    },
  },
};

export const volumeHistories: ReadMethods<VolumeHistories> = {
  getVolumeHistory: async (view, name, context) => {
    const history = await fetchHistory(context, view, name);
    const isUnknown = history.entries.length + history.warnings.length === 0;
    if (isUnknown) requireVolume(view, name);
    return history;
  },
};

export const volumeRestores: WriteMethods<VolumeRestores> = {
  restoreVolume: {
    request: record<VolumeRestoreRequest>({
      name: anyText,
      point: optional(anyText),
      uploadId: optional(requestId),
      into: optional(anyText),
      nodeId: optional(requestId),
      only: optional(flag),
      alone: optional(flag),
      members: optional(list(record({ name: anyText, point: anyText }), CLUSTER_MEMBERS_MAX)),
    }),
    answer: volumeSchema,
    timeoutMs: RESTORE_REQUEST_TIMEOUT_MS,
    run: async (context, request) => {
      const { store, newId, caller } = context;
      const { name, into = name, nodeId, uploadId: groupId = newId() } = request;
      validateRestore(request);
      // Errors list the recovery points, so check before the transaction does.
      const sight = isRestricted(caller) ? new Sight(store.view(), caller) : undefined;
      const foreign = [name, ...(request.members ?? []).map((each) => each.name)].find(
        (each) => sight?.seesVolume(each) === false,
      );
      if (sight && foreign !== undefined) {
        throw permissionDenied(sight.caller, `restore volume ${foreign}`);
      }
      const history = await fetchHistory(context, store.view(), name);
      const ofMembers = await fetchMemberRestorations(context, store.view(), request);
      await store.update((tx) => {
        const restorations = [...restorationsOf(tx, request, history), ...ofMembers];
        beginRestore(tx, restorations, { groupId, nodeId, newId });
        requireWholeCluster(tx, into, request);
      });
      return requireVolume(store.view(), into);
    },
  },
};

function requireVolume(view: View, name: string): Volume {
  const isName = isVolumeName(name) || pathOfPin(name) !== undefined;
  const volume = isName ? volumeNamed(view, name) : undefined;
  if (volume === undefined) throw notPinnedError(name);
  return volume;
}

/**
 * Removes a volume's pin. While tasks or nodes reference the volume, its object stays. Otherwise
 * they would pin it again where it was.
 */
function release(tx: Transaction, volume: Volume): void {
  const { name } = volume;
  const users = consumersOf(tx, name);
  const running = users.find(
    (task) => ["starting", "running"].includes(task.status.state) && mayStillRun(tx, task),
  );
  if (running !== undefined) {
    throw precondition(
      `a task of ${running.service.name} runs with volume ${name}. Nothing changed. ` +
        (pathOfPin(name) === undefined
          ? `To keep the data, use \`swarm-node volume move ${name} NODE\`. To give them up, scale the service to 0 first.`
          : "Scale the service to 0, and wait until the task has stopped."),
    );
  }
  if (!isReleasable(tx, volume)) {
    throw precondition(
      `volume ${name} has a standby copy. Nothing changed. To start from it, run \`swarm-node volume failover ${name}\`.` +
        " To give up the data, turn the standby off first.",
    );
  }
  stopConsumers(tx, name);
  cancelCompanions(tx, volume);
  if (users.length + nodesWith(tx, name).length === 0 && !hasPendingWork(withoutMove(tx, volume))) {
    tx.delete("volume", volume.id);
  } else setNode(tx, volume, { nodeId: "", isCreated: false });
}
