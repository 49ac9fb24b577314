// Tells the causes of problems with the same key apart, so that a new cause does not hide behind an
// open alert.
import { type Node, type Service, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import { conditionsOf, startsUnhealthy, taskReasonOf } from "@waggle/swarm-state/internal";
import type { BlockedPath } from "../../explain/blocked-paths.ts";
import type { Finding } from "../../explain/explanation.ts";
import { endedByItself } from "../../planner/restart-policy.ts";
import { volumesOf } from "../../planner/volumes/consumers.ts";
import { NAMED_NODES_MAX } from "../../rules/limits.ts";

/**
 * The cause code of a program that failed without an exit code of its own, such as through its
 * health check.
 */
const UNHEALTHY = "unhealthy";
const NOT_STARTED = "not-started";

/** Codes that stay the same while the cause does. Empty if all such findings have one cause. */
export function causeCodesOfService(view: View, service: Service, finding: Finding): string[] {
  const { cause } = finding;
  if (
    ["failed", "rejected", "restarted", "not-restarted", "starting", "run-failed"].includes(cause)
  ) {
    return [crashCodeOf(view, finding)];
  }
  if (cause === "task-paused") return [cause];
  if (["no-suitable-node", "node-without-task", "replacement-held"].includes(cause)) {
    return ["no-node", ...outageCodes(view, service)];
  }
  if (cause === "waits-for-volume" || cause === "waits-for-old-task") {
    return ["waits-for-data", ...outageCodes(view, service)];
  }
  if (cause === "update-paused") return [`spec-${service.specVersion}`];
  if (cause === "rolled-back") return [`at-${service.updateStatus?.startedAtMs}`];
  if (cause === "failed-over") return [`at-${finding.atMs}`];
  if (cause !== "standby") return [];
  const { problem } = failingStandbyOf(view, finding) ?? {};
  return [
    problem === undefined ? "late" : (problem.reason ?? "failing"),
    ...storeCodes(view, service),
  ];
}

/**
 * Cause codes for the copy store. Corruption gets a new alert even while copies are overdue, and so
 * do recovery points lost to a full disk.
 */
function storeCodes(view: View, service: Service): string[] {
  const copies = volumesOf(view, service).flatMap(
    (name) => volumeNamed(view, name)?.standby?.copy ?? [],
  );
  const isDamaged = copies.some(
    (copy) => copy.isDamaged === true || copy.points?.damagedAtMs !== undefined,
  );
  const hasGivenUp = copies.some(({ points }) => points?.gaveUpAtMs !== undefined);
  return [...(isDamaged ? ["damaged"] : []), ...(hasGivenUp ? ["gave-up-points"] : [])];
}

/**
 * Cause codes for a node's finding. A node can have several conditions of one kind, such as two
 * full disks.
 */
export function causeCodesOfNode(node: Node, { cause, details }: Finding): string[] {
  if (cause !== "node-condition" || node.status.state === "down") return [];
  return conditionsOf(node)
    .filter(({ message }) => details.includes(message))
    .map(({ kind, subject = "" }) => `${kind}-${subject}`);
}

/**
 * Cause codes for blocked paths: the end of each path that has more of them, or else the receiver.
 * So more reports about the same node bring no new alert.
 */
export function causeCodesOfPaths(paths: readonly BlockedPath[]): string[] {
  const pairs = paths.map(({ fromId, toId }) => [fromId, toId] as const);
  const counts = new Map<string, number>();
  const countOf = (id: string): number => counts.get(id) ?? 0;
  for (const id of pairs.flat()) counts.set(id, countOf(id) + 1);
  const nodeIds = pairs.map(([fromId, toId]) => (countOf(fromId) > countOf(toId) ? fromId : toId));
  return [...new Set(nodeIds)].sort().slice(0, NAMED_NODES_MAX);
}

/**
 * Whether a program has run and failed. Only such a failure can come from an unavailable database.
 */
export function isCrash(causeCodes: readonly string[]): boolean {
  return causeCodes.some((code) => code === UNHEALTHY || code.startsWith("exit-"));
}

/** The standby whose failed attempts the finding reports. */
export function failingStandbyOf(view: View, { related, atMs }: Finding): Volume["standby"] {
  for (const { id } of atMs === undefined ? [] : related) {
    for (const { standby } of view.listBy("volume", "node", id)) {
      if (standby?.problem?.sinceMs === atMs) return standby;
    }
  }
  return undefined;
}

function crashCodeOf(view: View, { cause, related }: Finding): string {
  const tasks = related.flatMap(({ id }) => view.get("task", id) ?? []);
  if (cause === "starting") return tasks.some(startsUnhealthy) ? UNHEALTHY : NOT_STARTED;
  const status = tasks.find(endedByItself)?.status;
  if (status === undefined) return cause;
  const reason = taskReasonOf(status);
  if (status.state === "rejected" || reason === "not-started") return NOT_STARTED;
  const hasExited = status.state === "complete" || reason === "non-zero-exit";
  return hasExited ? `exit-${status.container?.exitCode ?? 0}` : UNHEALTHY;
}

/**
 * Cause codes for an outage. A degraded service gets a new alert when it loses its last replica.
 */
function outageCodes(view: View, { id }: Service): string[] {
  return view.countBy("task", "running", id) === 0 ? ["down"] : [];
}
