import type {
  PinnedVolumeJson,
  VolumeCopyJson,
  VolumeHistoryJson,
  VolumeMoveJson,
  VolumeNodeJson,
  VolumeStandbyJson,
} from "@waggle/client";
import type {
  ControlApi,
  StandbyStatus,
  VolumeCopyView,
  VolumeHistory,
  VolumeView,
} from "@waggle/swarm-manager";
import type { Volume, VolumeMove } from "@waggle/swarm-state";
import { blockOf, hostnameOf, operationOf, storeVolumeName } from "@waggle/swarm-state/internal";
import { toOptionalTime, toTime } from "../../json/times.ts";
import { escapeControls } from "../../json/escape-controls.ts";

/** Converts volumes, with the names and states of their nodes. */
export async function writeVolumes(
  control: ControlApi,
  views: readonly VolumeView[],
): Promise<PinnedVolumeJson[]> {
  const nodeOf = await createNodeWriter(control, new Set(views.flatMap(nodeIdsOf)));
  return views.map((view) => {
    const { volume, services, group, clusterVolumes, copies = [], silentNodeIds } = view;
    const { standby, otherStores, isUnpinned, waiting = [] } = view;
    const { name, nodeId, sinceMs, isCreated, formerNodeIds = [], move } = volume;
    const { failure, owner, replica, lastImages } = volume;
    const block = blockOf(volume);
    return {
      Name: name,
      Node: nodeId === "" ? undefined : nodeOf(nodeId),
      Since: nodeId === "" ? undefined : toTime(sinceMs),
      Services: services,
      Group: group,
      ClusterVolumes: clusterVolumes,
      FormerNodes: formerNodeIds.map(nodeOf),
      Copies: copies.map((copy) => writeCopy(copy, nodeOf)),
      SilentNodes: silentNodeIds?.map(nodeOf),
      New: (nodeId !== "" && !isCreated) || undefined,
      Stack: owner === "" ? undefined : owner,
      Target: replica && escapeControls(replica.target),
      LastImages: lastImages?.map(({ service, image }) => ({ Service: service, Image: image })),
      Unpinned: isUnpinned,
      Standby: standby && writeStandby(standby, volume, nodeOf),
      OtherStores: otherStores?.map((store) => ({
        Name: storeVolumeName(store.storeId),
        Node: nodeOf(store.nodeId),
        Until: toOptionalTime(store.untilMs),
      })),
      Move: move && writeMove(name, move, nodeOf),
      Failure: failure && escapeControls(failure),
      Blocked: (move === undefined && block !== undefined) || undefined,
      AwaitsBackup: block?.type === "awaits-backup" ? toTime(block.atMs) : undefined,
      Waiting: waiting.map(({ service, state, problem }) => ({
        Service: service,
        State: state,
        Problem: problem && escapeControls(problem),
      })),
    };
  });
}

function nodeIdsOf(view: VolumeView): string[] {
  const { volume, standby, copies = [], otherStores = [], silentNodeIds = [] } = view;
  return [
    ...silentNodeIds,
    ...[...copies, ...otherStores].map(({ nodeId }) => nodeId),
    standby?.points?.nodeId ?? "",
    volume.nodeId,
    standby?.copy?.nodeId ?? "",
    volume.move?.toNodeId ?? "",
    ...(volume.formerNodeIds ?? []),
  ];
}

function writeMove(
  name: string,
  move: VolumeMove,
  nodeOf: (id: string) => VolumeNodeJson,
): VolumeMoveJson {
  const operation = operationOf({ name, move });
  return {
    ID: move.id,
    GroupID: move.groupId,
    To: nodeOf(move.toNodeId),
    Phase: move.phase,
    CopiedBytes: move.copiedBytes,
    TasksRun: move.isEarly,
    Failover: operation.type === "failover" || undefined,
    CopyTime: operation.type === "failover" ? toTime(operation.atMs) : undefined,
    Restore: operation.type === "restore" || undefined,
    Problem: move.problem && escapeControls(move.problem.message),
  };
}

function writeCopy(copy: VolumeCopyView, nodeOf: (id: string) => VolumeNodeJson): VolumeCopyJson {
  return {
    Node: nodeOf(copy.nodeId),
    Bytes: copy.bytes,
    Empty: copy.isEmpty === true || undefined,
    ChangedAt: toOptionalTime(copy.changedAtMs),
    MayBeNewer: copy.mayBeNewer,
  };
}

function writeStandby(
  { state, settings, copy, ageMs = 0, points, problem, hasFence = false, failover }: StandbyStatus,
  { standby }: Volume,
  nodeOf: (id: string) => VolumeNodeJson,
): VolumeStandbyJson {
  return {
    State: state,
    EveryMs: settings?.everyMs,
    MaxPauseMs: settings?.maxPauseMs,
    AutoFailover: settings?.failover && {
      MaxAgeMs: settings.failover.maxAgeMs,
      Armed: failover?.state === "armed",
      HasFence: hasFence,
      InProgress: failover?.state === "failing-over" || undefined,
      HasFailedOver: standby?.lastFailover && true,
      Reason: failover?.obstacle && escapeControls(failover.obstacle.text),
    },
    Copy: copy && {
      ID: copy.storeId,
      Node: nodeOf(copy.nodeId),
      Time: toTime(copy.atMs),
      AgeMs: ageMs,
      PauseMs: copy.pauseMs,
      Bytes: copy.bytes,
      SentBytes: copy.sentBytes,
    },
    KeepMs: settings?.keepMs,
    Points: points && {
      Node: nodeOf(points.nodeId),
      Count: points.count,
      Oldest: toTime(points.oldestAtMs),
      Bytes: points.bytes,
    },
    Problem: problem && escapeControls(problem),
  };
}

export async function writeHistory(
  control: ControlApi,
  { entries, warnings, isIncomplete, completeAfterMs }: VolumeHistory,
  nowMs: number,
): Promise<VolumeHistoryJson> {
  const nodeOf = await createNodeWriter(control, new Set(entries.map(({ nodeId }) => nodeId)));
  return {
    Entries: entries.map((entry) => ({
      ID: escapeControls(entry.id),
      Name: entry.name && escapeControls(entry.name),
      Moment: entry.moment,
      Revision: entry.origin?.revision,
      Time: toOptionalTime(entry.atMs),
      AgeMs: entry.atMs && Math.max(0, Math.round(nowMs - entry.atMs)),
      Node: nodeOf(entry.nodeId),
      Store: entry.storeId && storeVolumeName(entry.storeId),
      WholeCopy: entry.isWholeCopy === true || undefined,
      Volume: entry.volume,
      Others: entry.others,
      Bytes: entry.bytes,
      OwnBytes: entry.ownBytes,
      // The original message names a file, which not every reader may see.
      Damage: entry.damage && "a check has found changed blocks",
    })),
    Warnings: warnings.map((text) => escapeControls(text)),
    Incomplete: isIncomplete,
    CompleteAfter: toOptionalTime(completeAfterMs),
  };
}

async function createNodeWriter(
  control: ControlApi,
  ids: Set<string>,
): Promise<(id: string) => VolumeNodeJson> {
  ids.delete("");
  const found = ids.size === 0 ? [] : await control.listNodes({ idPrefixes: [...ids] });
  const nodes = new Map(found.map(({ node }) => [node.id, node]));
  return (ID: string): VolumeNodeJson => {
    const node = nodes.get(ID);
    if (node === undefined) return { ID, Hostname: "", State: "removed" };
    const State = node.status.state === "ready" ? node.spec.availability : node.status.state;
    return { ID, Hostname: escapeControls(hostnameOf(node)), State };
  };
}
