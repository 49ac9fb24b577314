import {
  type Node,
  type Task,
  type View,
  type Volume,
  type VolumeMove,
  volumeNamed,
} from "@waggle/swarm-state";
import { localVolumesOf, pathOfPin, PIN_VOLUMES_LABEL } from "@waggle/swarm-state/internal";
import { byAge } from "../planner/replicas.ts";
import { isLive, wasAssigned } from "../planner/task-predicates.ts";
import { conflictingCopies } from "../planner/volumes/copies.ts";
import { blockedReasonOf, placeText } from "../planner/volumes/filters.ts";
import { pinnedVolumesOf, ranAtMs, VolumePins, wantsPins } from "../planner/volumes/pins.ts";
import { leftCopiesOf } from "../planner/volumes/released.ts";
import { isFailingOver } from "../rules/failover.ts";
import { isPinUnconfirmed, copyScanLines } from "../rules/newer-copies.ts";
import {
  failoverAdvice,
  howToColocate,
  nodeStateText,
  recoveryOptions,
} from "../rules/volume-advice.ts";
import { namedNode, namedTask, nodeArgument, nodeNames, sizeText } from "../rules/format.ts";
import { howToChange, howToRunAgain, isOfStack } from "./advice.ts";
import { type ExplainContext, info, problem, type LazyFinding } from "./context.ts";
import type { Finding } from "./explanation.ts";
import { failingOver } from "./failover.ts";
import { FINDINGS_MAX } from "./limits.ts";
import type { PlacementObstacle } from "./obstacles.ts";

const UNPIN_ADVICE = `If the service can do without these files, deploy it with \`${PIN_VOLUMES_LABEL}: "false"\` in \`deploy.labels\`.`;

/**
 * Why a pending task cannot run on the node of its volumes. `undefined` if it can, or has no such
 * volume.
 */
export function explainVolumeWait(
  { view, nowMs }: ExplainContext,
  task: Task,
  findObstacles: (node: Node) => readonly PlacementObstacle[],
): Finding | undefined {
  const volumes = pinnedVolumesOf(view, task);
  const failing = volumes.find((volume) => isFailingOver(view, volume));
  if (failing !== undefined) {
    const text = `It waits until volume ${failing.name} has failed over.`;
    const parts = { atMs: task.createdAtMs, related: [namedNode(view, failing.nodeId)] };
    return problem("waits-for-volume", text, parts);
  }
  for (const { name, move } of volumes) {
    if (move !== undefined && move.isEarly !== true) return explainMove(view, name, move);
  }
  for (const volume of volumes) {
    const blockedReason = blockedReasonOf(volume);
    if (blockedReason === undefined) continue;
    return problem(
      "waits-for-volume",
      `It waits, because volume ${volume.name} ${blockedReason}.`,
      {
        details: unconfirmedPinDetails(view, volume),
        advice: recoveryOptions(view, volume),
        atMs: task.createdAtMs,
      },
    );
  }
  const [first] = volumes;
  if (first === undefined) {
    return explainConflictingCopies(view, task) ?? explainOlderCopy(view, task, findObstacles);
  }
  const node = view.get("node", first.nodeId);
  const obstacles = node && findObstacles(node);
  if (obstacles?.length === 0) return undefined;
  const related = volumes.map(({ nodeId }) => namedNode(view, nodeId));
  const parts = { atMs: task.createdAtMs, related };
  const places = volumes.map(
    ({ name, nodeId }) => `${placeText(name)} on ${nodeStateText(view, nodeId)}`,
  );
  const text = `It waits for ${places.join(", and for ")}.`;
  if (node !== undefined && volumes.some(({ nodeId }) => nodeId !== node.id)) {
    return problem("waits-for-volume", text, { ...parts, advice: [howToColocate(view, volumes)] });
  }
  const { name } = namedNode(view, first.nodeId);
  const remedies = [...new Set(obstacles?.map(({ remedy }) => remedy))];
  // A missing external volume cannot be moved, and releasing its pin does not create it.
  const missing = new Set(obstacles?.map(({ externalVolume }) => externalVolume));
  const advice = new Set([
    ...volumes.flatMap((volume) => failoverAdvice(view, volume, nowMs)),
    ...(node === undefined ? [] : [`For ${name}: ${remedies.join("; and ")}.`]),
    ...volumes.flatMap((volume) =>
      missing.has(volume.name) ? [] : recoveryOptions(view, volume, nowMs),
    ),
    ...(volumes.every(({ replica }) => replica !== undefined) ? [UNPIN_ADVICE] : []),
  ]);
  return problem("waits-for-volume", text, {
    ...parts,
    details: [
      ...(obstacles ?? []).map((obstacle) => `${name}: ${obstacle.text}`),
      ...volumes.flatMap(({ failure }) => (failure ? [`the last move failed: ${failure}`] : [])),
    ],
    advice: [...advice],
  });
}

function unconfirmedPinDetails(view: View, volume: Volume): string[] {
  const failure = volume.failure === undefined ? [] : [`the last move failed: ${volume.failure}`];
  return [...copyScanLines(view, volume), ...failure];
}

/**
 * Explains why the task of an unpinned (released) volume waits: it could run only on nodes with an
 * older copy.
 */
function explainOlderCopy(
  view: View,
  task: Task,
  findObstacles: (node: Node) => readonly PlacementObstacle[],
): Finding | undefined {
  const pins = new VolumePins(view);
  for (const name of pins.namesOf(task, view.get("service", task.serviceId))) {
    const left = leftCopiesOf(pins, name);
    if (left === undefined || left.olderNodeIds.length === 0) continue;
    if ([...view.list("node")].some((node) => findObstacles(node).length === 0)) return undefined;
    const text = `It waits, because the latest copy of the released volume ${name} is on ${nodeStateText(view, left.latest.id)}. The copy on ${nodeNames(view, left.olderNodeIds)} is older.`;
    const remove = `Delete an older copy, and start empty there: \`swarm-node volume rm ${name} --node NODE\`.`;
    return problem("waits-for-volume", text, {
      atMs: task.createdAtMs,
      advice: [chooseAdvice(name), remove],
    });
  }
  return undefined;
}

function explainConflictingCopies(view: View, task: Task): Finding | undefined {
  const pins = new VolumePins(view);
  for (const name of pins.namesOf(task, view.get("service", task.serviceId))) {
    const nodeIds = conflictingCopies(pins.locationOf(name).copies, task.spec)?.map(
      ({ node }) => node.id,
    );
    if (nodeIds === undefined) continue;
    const text = `It waits because volume ${name} has several copies: on ${nodeNames(view, nodeIds)}.`;
    return problem("waits-for-volume", text, {
      atMs: task.createdAtMs,
      advice: ["Compare their sizes and times: `swarm-node volume ls --all`.", chooseAdvice(name)],
    });
  }
  return undefined;
}

function explainMove(view: View, name: string, move: VolumeMove): Finding {
  const target = namedNode(view, move.toNodeId);
  const text = `It waits until volume ${name} has arrived on node ${target.name}.`;
  const details = [`${move.phase}; ${sizeText(move.copiedBytes)} copied`];
  if (move.problem === undefined) {
    // An attempt that fails records a problem. So the earlier ones have ended with their leader.
    const lost = move.attempt - 1;
    if (lost > 0) details.push(`attempts that a change of the leader has cut off: ${lost}`);
    if (lost < 2) return info("waits-for-volume", text, { details, related: [target] });
    const advice = [
      "Check whether the managers are short of CPU or memory, or their disks or links are slow.",
    ];
    return problem("waits-for-volume", text, { details, advice, related: [target] });
  }
  return problem("waits-for-volume", text, {
    details: [...details, `the last attempt failed: ${move.problem.message}`],
    atMs: move.problem.sinceMs,
    related: [target],
  });
}

/**
 * Where the data of a live task are, and whether it stays with them. `history` has the tasks of its
 * replica, oldest first.
 */
export function volumeFindings(view: View, task: Task, history: readonly Task[]): LazyFinding[] {
  if (!isLive(task) || !wasAssigned(task)) return [];
  const pinned = pinnedVolumesOf(view, task);
  const paths = pinned.map(({ name }) => name).filter((name) => pathOfPin(name) !== undefined);
  return [...localVolumesOf(task), ...paths].map((name): LazyFinding => {
    const volume = pinned.find((each) => each.name === name);
    if (volume?.nodeId === task.nodeId && isPinUnconfirmed(volume)) {
      return { key: `in-doubt/${name}`, explain: () => runsWithUnconfirmedPin(view, volume) };
    }
    if (volume?.nodeId === task.nodeId) {
      return { key: `pinned/${name}`, explain: () => pinnedHere(view, task, volume) };
    }
    const left = volume?.nodeId ?? nodeLeftBy(task, history, name);
    return left === undefined || left === ""
      ? { key: `not-pinned/${name}`, explain: () => notPinned(view, task, name) }
      : { key: `left/${name}/${left}`, explain: () => leftData(view, task, { name, left }) };
  });
}

function runsWithUnconfirmedPin(view: View, volume: Volume): Finding {
  const text = `Since the swarm was recovered, volume ${volume.name} may have newer data on another node. No new task starts with it, and it gets no standby copy or backup.`;
  return problem("waits-for-volume", text, {
    details: unconfirmedPinDetails(view, volume),
    advice: recoveryOptions(view, volume),
  });
}

function pinnedHere(view: View, task: Task, { name, nodeId, failure, replica }: Volume): Finding {
  const node = namedNode(view, nodeId);
  const { mode, update } = view.get("service", task.serviceId)?.spec ?? {};
  const isShared =
    replica === undefined && localVolumesOf({ ...task, slot: task.slot + 1 }).includes(name);
  const replicas = isShared && mode?.type === "replicated" ? mode.replicas : 1;
  const who = replicas > 1 ? `all ${replicas} replicas run` : "it runs";
  return info(
    "volume-pinned",
    `${subjectOf(name)} is pinned to node ${node.name}, so ${who} only there.`,
    {
      details: [
        ...(replica === undefined ? [] : [`it has the data of ${replica.target}`]),
        ...(update?.order === "start-first" && replica === undefined
          ? ["with the update order start-first, the old and the new task use it concurrently"]
          : []),
        ...(failure === undefined ? [] : [`the last move failed: ${failure}`]),
      ],
      related: [node],
    },
  );
}

function notPinned(view: View, task: Task, name: string): Finding {
  const text = `Volume ${name} is not pinned: on another node, the task would start without its data.`;
  if (!wantsPins(view, view.get("service", task.serviceId))) {
    return info("volume-not-pinned", text, { advice: [pinAdvice(task)] });
  }
  return problem("volume-not-pinned", text, {
    details: [
      `several nodes have data under this name: ${nodeNames(view, new VolumePins(view).locationOf(name).nodeIds)}`,
    ],
    advice: [chooseAdvice(name)],
  });
}

function chooseAdvice(name: string): string {
  return `Choose the copy that counts: \`swarm-node volume move ${name} NODE --no-copy\`.`;
}

function pinAdvice(task: Task): string {
  return `Keep it with its data: ${howToPin(task, "update")}.`;
}

function howToPin({ service }: Task, update: string): string {
  const label = `${PIN_VOLUMES_LABEL}=true`;
  const edit = `add \`${label}\` to \`deploy.labels\``;
  return howToChange(service, `${update} --label-add ${label} ${service.name}`, edit);
}

/** The last other node on which the replica ran with the volume. */
function nodeLeftBy(task: Task, history: readonly Task[], name: string): string | undefined {
  const earlier = history.findLast(
    (other) =>
      other.nodeId !== task.nodeId &&
      byAge(other, task) < 0 &&
      ranAtMs(other) !== undefined &&
      localVolumesOf(other).includes(name),
  );
  return earlier?.nodeId;
}

function leftData(view: View, task: Task, { name, left }: { name: string; left: string }): Finding {
  const [here, there] = [namedNode(view, task.nodeId), namedNode(view, left)];
  const text = `It runs on ${here.name} without the data of volume ${name}, which stayed on ${there.name}.`;
  const then = isOfStack(task.service) ? `; then ${howToRunAgain(task)}` : "";
  const back = `swarm-node volume move ${name} ${nodeArgument(view, left)} --no-copy`;
  const advice =
    volumeNamed(view, name)?.nodeId === left
      ? [`Restart it there: ${howToPin(task, "update --force")}${then}.`]
      : [`Bring it back to this data permanently: \`${back}\`.`];
  return problem("left-data", text, { advice, atMs: task.createdAtMs, related: [there] });
}

/** The tasks of a preview that would start on another node than their data. */
export async function explainDataLeftBehind(
  { view, pause }: ExplainContext,
  started: readonly Task[],
): Promise<readonly Finding[]> {
  const findings = new Map<string, Finding>();
  for (const task of started) {
    if (findings.size >= FINDINGS_MAX) break;
    await pause();
    const pinned = pinnedVolumesOf(view, task).map(({ name }) => name);
    for (const name of localVolumesOf(task)) {
      if (pinned.includes(name) || findings.has(name)) continue;
      const ran = [...view.tasksOfReplica(task)].filter(
        (old) => old.id !== task.id && ranAtMs(old) !== undefined,
      );
      const left = nodeLeftBy(task, ran.sort(byAge).slice(-1), name);
      if (left === undefined) continue;
      const [here, there] = [namedNode(view, task.nodeId), namedNode(view, left)];
      const text = `${namedTask(view, task).name} would start on ${here.name} without the data of volume ${name}, which stay on ${there.name}.`;
      findings.set(
        name,
        problem("left-data", text, { advice: [pinAdvice(task)], related: [there] }),
      );
    }
  }
  return [...findings.values()];
}

/** The volumes that are pinned to the node. */
export function explainNodeVolumes(context: ExplainContext, node: Node): readonly Finding[] {
  const { view, nowMs } = context;
  const isAway = node.status.state === "down" || node.spec.availability === "drain";
  const findings: Finding[] = [];
  for (const volume of view.listBy("volume", "node", node.id)) {
    if (findings.length === FINDINGS_MAX) break;
    if (isFailingOver(view, volume)) {
      findings.push(failingOver(context, volume));
      continue;
    }
    const text = `${subjectOf(volume.name)} is pinned to it, so tasks with that volume run nowhere else.`;
    findings.push(
      isAway
        ? problem("volume-pinned", text, { advice: recoveryOptions(view, volume, nowMs) })
        : info("volume-pinned", text),
    );
  }
  return findings;
}

function subjectOf(name: string): string {
  return placeText(name).replace(/^./, (first) => first.toUpperCase());
}
