import { type Service, type Volume, volumeNamed } from "@waggle/swarm-state";
import { localSourcesOf, localVolumesOf } from "@waggle/swarm-state/internal";
import { NAMED_VOLUMES_MAX } from "../rules/limits.ts";
import { copyStatusOf, standbySettingsOf, type StandbyStatus } from "../rules/standby.ts";
import { copyText, isNodeLost } from "../rules/volume-advice.ts";
import { exactTimeText } from "../rules/exact-time.ts";
import { pluralize, durationText, abbreviateList, namedNode } from "../rules/format.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";
import { FINDINGS_MAX } from "./limits.ts";
import { explainVolumePoints } from "./recovery-points.ts";
import { explainFailover } from "./failover.ts";

/** The standby copies of the volumes that these services mount. */
export async function explainServiceStandbys(
  context: ExplainContext,
  services: readonly Service[],
): Promise<Finding[]> {
  const { view, pause } = context;
  const hasStandbys = view.countBy("volume", "state", "standby") > 0;
  const volumes = new Set<Volume>();
  const findings: Finding[] = [];
  for (const { id, spec } of services) {
    const wantsStandby = standbySettingsOf(spec) !== undefined;
    if (!wantsStandby && !hasStandbys) continue;
    const names = new Set(localSourcesOf(spec.task));
    let runs = false;
    for (const task of view.tasksOfService(id)) {
      for (const name of localVolumesOf(task)) names.add(name);
      runs ||= task.status.state === "running";
      await pause();
    }
    const own = [...names].flatMap((name) => volumeNamed(view, name) ?? []);
    for (const volume of own) volumes.add(volume);
    if (!wantsStandby || !runs || own.some(({ standby }) => standby !== undefined)) continue;
    const text = `${spec.name} asks for a standby copy, but has no pinned volume.`;
    const advice = ["Mount a named local volume. A global service has no pins."];
    if (own.every(({ nodeId }) => nodeId === "")) {
      findings.push(problem("standby", text, { advice }));
    }
  }
  for (const volume of volumes) {
    findings.push(...explainFailover(context, volume));
    await pause();
  }
  return [...findings, ...standbyFindings(context, volumes), ...explainVolumePoints(view, volumes)];
}

/** The standby copies that the node has, and those of its volumes. */
export function explainNodeStandbys(context: ExplainContext, nodeId: string): Finding[] {
  const { view } = context;
  const volumes = (["node", "standby"] as const).flatMap((index) => [
    ...view.listBy("volume", index, nodeId),
  ]);
  return standbyFindings(context, new Set(volumes));
}

/** One finding for the volumes that are copied together. */
function standbyFindings(context: ExplainContext, volumes: Iterable<Volume>): Finding[] {
  const groups = new Map<string, { status: StandbyStatus; members: [Volume, ...Volume[]] }>();
  for (const volume of volumes) {
    const status = copyStatusOf(context.view, volume, context.nowMs);
    if (status === undefined) continue;
    const key = `${volume.nodeId}/${status.copy?.storeId}/${status.problem}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { status, members: [volume] });
    else group.members.push(volume);
  }
  return [...groups.values()]
    .map(({ status, members }) => findingOf(context, members, status))
    .sort((a, b) => Number(b.severity === "problem") - Number(a.severity === "problem"))
    .slice(0, FINDINGS_MAX);
}

function findingOf(
  { view, nowMs }: ExplainContext,
  members: readonly [Volume, ...Volume[]],
  { state, settings, copy, points, problem: reason }: StandbyStatus,
): Finding {
  const [{ nodeId, standby }] = members;
  const names = abbreviateList(members, NAMED_VOLUMES_MAX, ({ name }) => name);
  const subject = members.length === 1 ? `Volume ${names} has` : `The volumes ${names} have`;
  // If the volume's node is lost, the finding for that node reports the problem and suggests the
  // failover.
  const isStranded = isNodeLost(view, nodeId);
  const late = state === "late" && !isStranded ? "late " : "";
  const none =
    state === "local" ? " until a second node joins" : state === "starting" ? " yet" : "";
  const text = copy
    ? `${subject} a ${late}standby copy ${copyText(view, copy, nowMs)}.`
    : `${subject} no standby copy${none}.`;
  const details = [
    settings ? `wanted: at most ${durationText(settings.everyMs)} old` : "no new copies are made",
    ...(copy ? [`the last pause took ${Math.round(copy.pauseMs)} ms`] : []),
    ...(points
      ? [`${pluralize(points.count, "point")} in time since ${exactTimeText(points.oldestAtMs)}`]
      : []),
  ];
  const related = [copy?.nodeId ?? "", nodeId].map((id) => namedNode(view, id));
  if (reason === undefined || isStranded) return info("standby", text, { details, related });
  const atMs = standby?.problem?.sinceMs;
  return problem("standby", text, { details, related, atMs, advice: [reason] });
}
