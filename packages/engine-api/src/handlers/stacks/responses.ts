import type { RevisionJson, StackJson, StackPlanJson } from "@waggle/client";
import type { StackPlan, StackView } from "@waggle/swarm-manager";
import type { Deployment } from "@waggle/swarm-state";
import { toTime } from "../../json/times.ts";
import { escapeControls } from "../../json/escape-controls.ts";

export function writeStack(stack: StackView): StackJson {
  return {
    ID: stack.id,
    Name: stack.name,
    CreatedAt: stack.createdAtMs === undefined ? undefined : toTime(stack.createdAtMs),
    UpdatedAt: toTime(stack.updatedAtMs),
    Revision: writeRevision(stack.deployment),
    GoodRevision: stack.lastGood,
    Services: stack.services.map(({ name, serviceId, state, message, reason, ...failed }) => ({
      Name: name,
      ID: serviceId,
      State: state,
      Message: escapeControls(message),
      Reason: reason,
      FailedRun: failed.failedRun,
      FailedTask: failed.failedTask && {
        ID: failed.failedTask.id,
        Error: escapeControls(failed.failedTask.error),
      },
    })),
    Removing: stack.isRemoving,
  };
}

export function writeRevision({ failure, source, ...deployment }: Deployment): RevisionJson {
  return {
    Number: deployment.number,
    CreatedAt: toTime(deployment.createdAtMs),
    Author: escapeControls(deployment.author),
    Source: source && {
      Commit: source.commit,
      CommittedAtMs: source.committedAtMs,
      Clean: source.isClean,
      Message: source.message && escapeControls(source.message),
    },
    State: deployment.state,
    RollbackTo: deployment.rollbackTo,
    PointVolumes: deployment.point?.isTaken === true ? deployment.point.volumes : undefined,
    RestoredData:
      deployment.data?.phase === "done"
        ? deployment.data.points.map(({ volume, atMs }) => ({
            Volume: volume,
            Time: toTime(atMs),
            Replaced: `before-restore-${deployment.data?.moveId.slice(0, 8)}`,
          }))
        : undefined,
    ReplacedRevision: deployment.data?.replaces,
    KeptImages: deployment.keptImages?.map(({ service, revision, reason, message }) => ({
      Service: service,
      Revision: revision,
      Reason: reason,
      Message: escapeControls(message),
    })),
    Failure: failure && {
      Service: failure.service,
      Message: escapeControls(failure.message),
      TaskID: failure.taskId,
    },
  };
}

/** The CLI of 0.30.0 needs these fields in a plan. */
const PLAN_FLAGS = { RecordsSource: true, KeepsStandbys: true, KeepsPoints: true };

export function writeStackPlan({
  version,
  data,
  changes,
  hazards,
  warnings,
  newPaths,
  clusters,
  waitsFor,
  present,
  restores,
  point,
}: StackPlan): StackPlanJson {
  return {
    ...PLAN_FLAGS,
    Version: version,
    Changes: changes.map(({ kind, name, action, details, restarts, outage }) => ({
      Kind: kind,
      Name: name,
      Action: action,
      Details: details.map(escapeControls),
      Restarts: restarts,
      Outage: outage && {
        Cause: outage.cause,
        Subject: outage.subject && escapeControls(outage.subject),
        HoldMs: outage.holdMs,
        NeedsHost: outage.needsHost,
        IsWorker: outage.isWorker,
      },
    })),
    Hazards: hazards.map(({ code, message }) => ({ Code: code, Message: escapeControls(message) })),
    Warnings: warnings.map(escapeControls),
    Data: data?.map((place) => ({
      Kind: place.kind,
      Name: escapeControls(place.name),
      Target: place.target && escapeControls(place.target),
      Services: place.services,
      Pinned: place.isPinned,
      Node: place.node && { ID: place.node.id, Hostname: escapeControls(place.node.name) },
      Forecast: place.isForecast,
      OtherNodes: place.otherNodes.map(({ name }) => escapeControls(name)),
      StartsEmpty: place.startsEmpty,
      Bytes: place.bytes,
      StandbyEveryMs: place.standbyEveryMs,
      StandbyKeepMs: place.standbyKeepMs,
    })),
    NewPaths: newPaths,
    Clusters: clusters?.map(({ services, size }) => ({ Services: services, Size: size })),
    WaitsFor: waitsFor,
    Present: present && writeRevision(present),
    Restores: restores && writeRevision(restores),
    Point: point && { Name: point.name, Volumes: point.volumes },
  };
}
