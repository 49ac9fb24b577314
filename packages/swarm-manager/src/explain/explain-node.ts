import { NO_RESOURCES } from "@waggle/swarm-state/internal";
import type { Node, Task, View } from "@waggle/swarm-state";
import type { ManagerView } from "../control/api.ts";
import { LIVENESS_DEFAULTS, withSwarmSettings } from "../liveness/options.ts";
import { accusersOf } from "../liveness/outage.ts";
import { wasShutDown } from "../planner/causes.ts";
import { countTask, emptyUsage } from "../planner/node-usage.ts";
import { isReplacementDeferred, isLive } from "../planner/task-predicates.ts";
import type { Suspicion } from "../ports/gossip.ts";
import { replacementAdvice } from "../rules/machine-advice.ts";
import { EXPECT_RESTART_LABEL } from "../rules/node-restart.ts";
import {
  bytesText,
  pluralize,
  cpusText,
  durationText,
  namedNode,
  nodeArgument,
  serviceOf,
} from "../rules/format.ts";
import { explainWaitingDemotion } from "./artifacts.ts";
import { backupFindings } from "./backups.ts";
import { offsiteFindings, shrinkFindings } from "./offsite.ts";
import { shortageFindings } from "./offsite-space.ts";
import { ingressFindings } from "./ingress.ts";
import { nodeCapacityFindings } from "./capacity.ts";
import { explainNodePaths } from "./blocked-paths.ts";
import { explainClustersOnNode } from "./clusters.ts";
import { conditionFindings } from "./conditions.ts";
import { type ExplainContext, info, problem, rankFindings } from "./context.ts";
import type { Explanation, Finding } from "./explanation.ts";
import { FINDINGS_MAX } from "./limits.ts";
import {
  downText,
  awaitsRecovery,
  heldFinding,
  recoveryFinding,
  explainFailureDetection,
} from "./outage.ts";
import { createFeasibilityCheck } from "./placement.ts";
import { explainNodePoints } from "./recovery-points.ts";
import { explainNodeStandbys } from "./standby.ts";
import { agreementOf, stateFindings } from "./state-check.ts";
import { explainNodeVolumes } from "./volumes.ts";

const START_ADVICE =
  "Start it on its machine: `sudo systemctl start swarm-node`, or `swarm-node run` with the same options as before.";

/** Information about a node that is not in the replicated state. */
export interface LiveNodeStatus {
  readonly suspicion: Suspicion | undefined;
  readonly manager: ManagerView | undefined;
}

/** The findings that do not depend on pending tasks. They include all problems of the node. */
export function findingsOfNode(
  context: ExplainContext,
  node: Node,
  { suspicion, manager }: LiveNodeStatus,
): Finding[] {
  const { view } = context;
  const findings = [...explainLiveness(context, node, suspicion), ...conditionFindings(view, node)];
  findings.push(...explainWaitingDemotion(view, node));
  findings.push(...explainNodeVolumes(context, node), ...explainNodeStandbys(context, node.id));
  if (manager?.reachability === "unreachable") {
    // The finding of a node that is down has this advice already.
    const advice = node.status.state === "down" ? [] : [replacementAdvice(view, node)];
    const text = `As a manager it does not answer at ${manager.address}, but still counts for the quorum.`;
    findings.push(problem("manager-unreachable", text, { advice }));
  }
  return findings;
}

export async function explainNode(
  context: ExplainContext,
  node: Node,
  liveStatus: LiveNodeStatus,
): Promise<Explanation> {
  const { view } = context;
  const name = nodeArgument(view, node.id);
  const findings = [
    ...explainClustersOnNode(view, node.id),
    ...findingsOfNode(context, node, liveStatus),
    ...nodeCapacityFindings(view, node).map(({ finding }) => finding),
    ...explainNodePaths(view, node.id),
  ];
  // These concern the whole swarm, so every manager reports them.
  if (node.manager !== undefined) {
    findings.push(
      ...backupFindings(context),
      ...offsiteFindings(context),
      ...shrinkFindings(context),
      ...ingressFindings(view),
    );
  }
  const concernsNode = ({ related }: Finding): boolean =>
    node.manager !== undefined || related.some(({ id }) => id === node.id);
  findings.push(
    ...shortageFindings(view)
      .map(({ finding }) => finding)
      .filter(concernsNode),
  );
  findings.push(...stateFindings(view, liveStatus.manager), ...explainNodePoints(view, node));
  const { availability } = node.spec;
  const advice = [`Make it active: \`swarm-node node update --availability active ${name}\`.`];
  if (availability === "drain") {
    findings.push(info("node-drained", "It is drained, so it runs no tasks.", { advice }));
  } else if (availability === "pause") {
    findings.push(
      info("node-paused", "It is paused: it keeps its tasks and gets no new ones.", { advice }),
    );
  } else if (node.status.state === "ready") {
    findings.push(...(await explainRejectedTasks(context, node)));
  }
  return {
    ...namedNode(view, node.id),
    summary: [summaryOf(view, node), ...agreementOf(liveStatus.manager)].join(" "),
    findings: rankFindings(findings),
  };
}

function summaryOf(view: View, node: Node): string {
  const usage = emptyUsage();
  for (const task of view.tasksOfNode(node.id)) {
    if (task.mayStay !== true) countTask(usage, task, 1);
  }
  const total = node.description?.resources ?? NO_RESOURCES;
  const state = `State ${node.status.state}, availability ${node.spec.availability}, ${pluralize(usage.liveTasks, "task")}.`;
  if (usage.nanoCpus + usage.memoryBytes === 0 || node.status.state === "down") return state;
  const cpus = `${cpusText(usage.nanoCpus)} of ${total.nanoCpus / 1e9}`;
  return `${state} Reserved: ${cpus}, ${bytesText(usage.memoryBytes)} of ${bytesText(total.memoryBytes)}.`;
}

function* explainLiveness(
  context: ExplainContext,
  node: Node,
  suspicion: Suspicion | undefined,
): Generator<Finding> {
  const { view } = context;
  const { status, outage } = node;
  const doctor = "Run `swarm-node doctor` on that machine.";
  const firewall =
    "If it has a new address, `swarm-node machine add USER@HOST` renews the rules of the firewalls.";
  if (node.description === undefined) {
    const parts = { advice: [doctor], atMs: node.createdAtMs };
    yield problem(
      "node-never-connected",
      "It joined, but has never opened a session with a manager.",
      parts,
    );
  } else if (status.state === "down") {
    const first = wasShutDown(status)
      ? START_ADVICE
      : `Check that the machine is on and has its network. Then run \`swarm-node doctor\` on it. ${firewall}`;
    const text = `It was marked as down because ${downText(status.message)}.`;
    const advice = [first, replacementAdvice(view, node)];
    yield problem("node-down", text, { atMs: outage?.atMs, advice });
    yield* explainFailureDetection(view, node.id, outage);
    if (isReplacementDeferred(node) && node.spec.availability !== "drain") {
      yield heldFinding(context, node);
    }
    return;
  } else if (status.state === "unknown") {
    const text = "It has no working session with a manager, so it gets no new tasks.";
    const details = ["it keeps its tasks until it is marked as down"];
    const advice = [`Check the network between it and the managers, in both directions. ${doctor}`];
    yield problem("node-suspected", text, { details, advice });
    if (awaitsRecovery(node) && node.spec.availability !== "drain") {
      yield recoveryFinding(context, node);
    }
  }
  yield* explainRestart(view, node);
  if (status.state === "disconnected") return;
  if (suspicion?.outcome === "open" || suspicion?.outcome === "failed") {
    const { startedAtMs: atMs } = suspicion;
    const text = "It does not answer the other nodes in gossip.";
    const details =
      suspicion.outcome === "failed"
        ? [
            "its tasks get no traffic, but stay while it answers its manager; it may be short of CPU or memory",
          ]
        : [];
    yield problem("node-suspected", text, { atMs, details, advice: [doctor, firewall] });
    yield* explainFailureDetection(view, node.id, { atMs, ...accusersOf(suspicion) });
  } else yield* explainFailureDetection(view, node.id, outage);
  if (outage !== undefined) {
    const text = `It was last down because ${downText(outage.message)}.`;
    yield info("node-was-down", text, { atMs: outage.atMs });
  }
}

function* explainRestart(view: View, { id, spec, status }: Node): Generator<Finding> {
  const { restartGraceMs = 0 } = withSwarmSettings(LIVENESS_DEFAULTS, view);
  const wait = `keeps its tasks for ${durationText(restartGraceMs)}`;
  if (status.state === "disconnected") {
    const text = `It was stopped for a restart. It ${wait}, and gets no new ones.`;
    yield info("node-restarting", text, { advice: [START_ADVICE] });
  } else if (spec.labels[EXPECT_RESTART_LABEL] === "true") {
    const remove = `swarm-node node update --label-rm ${EXPECT_RESTART_LABEL} ${nodeArgument(view, id)}`;
    yield info("node-restarting", `A restart is expected, so it ${wait} after a crash too.`, {
      advice: [`After the restart: \`${remove}\`.`],
    });
  }
}

/** Why the node does not take pending tasks: one finding for each service. */
async function explainRejectedTasks(
  context: ExplainContext,
  node: Node,
): Promise<readonly Finding[]> {
  const { view } = context;
  const samples = new Map<string, Task>();
  for (const task of view.listBy("task", "state", "pending")) {
    if (samples.size === FINDINGS_MAX) break;
    if (isLive(task) && (task.nodeId === "" || task.nodeId === node.id)) {
      samples.set(task.serviceId, task);
    }
    await context.pause();
  }
  const findings: Finding[] = [];
  for (const task of samples.values()) {
    const obstacles = createFeasibilityCheck(
      context,
      task,
      view.get("service", task.serviceId),
    )(node);
    await context.pause();
    if (obstacles.length === 0) continue;
    findings.push(
      info("node-turns-away", `It cannot run the pending tasks of ${task.service.name}.`, {
        details: obstacles.map(({ text }) => text),
        advice: [`To run them here: ${obstacles.map(({ remedy }) => remedy).join("; and ")}.`],
        related: [serviceOf(task)],
      }),
    );
  }
  return findings;
}
