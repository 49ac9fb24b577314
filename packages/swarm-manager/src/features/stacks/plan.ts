import type { RevisionSpec, Service, Stack, Transaction, View } from "@waggle/swarm-state";
import { artifactIdOf, artifactsOf, findArtifact } from "@waggle/swarm-state/internal";
import { newServiceWarnings } from "../../control/methods/service-warnings.ts";
import type { ExplainContext } from "../../explain/context.ts";
import type { ForkWork } from "../../explain/fork.ts";
import { FINDINGS_MAX } from "../../explain/limits.ts";
import { explainUnschedulable, explainNoTask } from "../../explain/preview-change.ts";
import { Simulation } from "../../explain/simulation.ts";
import { explainDataLeftBehind } from "../../explain/volumes.ts";
import { clustersIn } from "../../planner/clusters/lookup.ts";
import { isLive, wasAssigned } from "../../planner/task-predicates.ts";
import { formerConsumersOf } from "../../planner/volumes/filters.ts";
import { pointNameOf } from "../../rules/deployment-points.ts";
import { runsOf } from "../../rules/revision-runs.ts";
import { isBetweenRuns, isScheduledJob, startRun } from "../../rules/schedules/runs.ts";
import { findStack } from "../../rules/stack-members.ts";
import type { DeployRequest, StackChange, StackPlan } from "./api.ts";
import { interruptionWarnings } from "./data/abandoned-writers.ts";
import { describeData } from "./data/describe.ts";
import { leftVolumeWarnings, unmountedVolumeWarnings } from "./data/unmounted-volumes.ts";
import { locateData } from "./data/locate.ts";
import { findNewPaths } from "./data/new-paths.ts";
import { pinAhead } from "./data/pin-ahead.ts";
import { dataLocationsOf } from "./data/data-locations.ts";
import { neededPoint } from "./data/pre-deploy-point.ts";
import { rollbackDataWarnings } from "./data/rollback-data.ts";
import { chooseRollbackData } from "./data/rollback-points.ts";
import { jobWarnings, requireNoAwaitedJob } from "./earlier-jobs.ts";
import { socketWarnings } from "./engine-socket.ts";
import { findHazards } from "./hazards/find.ts";
import { mergeWarnings } from "./merge-warnings.ts";
import { clusterWarnings, idleNodeWarnings } from "./placement-warnings.ts";
import { type Proposal, buildProposal } from "./proposal.ts";
import { plannedRollout, simulateDeployment } from "./dry-run.ts";
import { newStandingWarnings } from "./standing-warnings.ts";
import type { BeforeAndAfter } from "./successors.ts";
import { awaitedDeployment } from "./deployment-order.ts";

type PlanWork = ForkWork & { readonly stored: () => View };

/**
 * Simulates the deployment, and then runs the planners on the fork to see which tasks would not
 * fit.
 */
export async function planStack(work: PlanWork, request: DeployRequest): Promise<StackPlan> {
  const { fork, time, pause } = work;
  const view = fork.view();
  const latest = findStack(view, request.name)?.deployment;
  const proposal = await buildProposal(work, request);
  if (request.spec !== undefined) {
    fork.update((tx) => assumeUploaded(tx, proposal.content, work.caller?.stacks));
  }
  const waitsFor = awaitedDeployment(view, request, proposal.content)?.number;
  const mustWait = waitsFor !== undefined;
  const warnings = new Set(warningsBeforeDryRun(work, request, proposal, mustWait));
  const point = plannedPoint(work, request, proposal);
  const data = await plannedData(work, request, proposal);
  const simulation = new Simulation(work);
  await simulation.prepare();
  const changes = await simulateDeployment(work, request.name, proposal);
  const views = { before: work.stored(), after: view };
  // After the dry run, which refuses paths that the user may not mount.
  const [located, newPaths] = await Promise.all([
    locateData(work, work.stored(), proposal.content),
    request.spec === undefined ? [] : findNewPaths(work, work.stored(), proposal.content),
  ]);
  const hazards = await findHazards(work, { request, proposal, views, located, data });
  fork.update((tx) => {
    pinAhead(tx, proposal.content, located.pins);
    assumeStack(tx, request.name, proposal.content, work.newId);
  });
  const written = changes
    .filter(({ kind }) => kind === "service" || kind === "job")
    .flatMap(({ name }) => view.byName("service", name) ?? []);
  startTrialRuns(work, written);
  // Tasks that still stop with the data only delay the new ones.
  for (const { name } of dataLocationsOf(view, proposal.content)) {
    for (const task of formerConsumersOf(view, name)) simulation.include(task);
  }
  await simulation.run();
  const section = await describeData(work, views, proposal.content, { ...located, newPaths });
  const removed = changes
    .filter(({ kind, action }) => kind === "service" && action === "remove")
    .map(({ name }) => name);
  const found = [
    ...located.warnings,
    ...section.warnings,
    ...leftVolumeWarnings(view, removed),
    ...unmountedVolumeWarnings(views.before, request, section.data),
    ...newStandingWarnings(views, request.name, proposal.content),
    ...warningsAfterDryRun(views, proposal, changes),
  ];
  for (const text of found) warnings.add(text);
  if (latest?.state === "deploying" && changes.length > 0) {
    warnings.add(
      `Revision ${latest.number} is still being deployed, and would ${mustWait ? "end first" : "be replaced"}.`,
    );
  }
  if (data !== undefined) {
    for (const text of rollbackDataWarnings(data, work.systemClock?.now() ?? time.nowMs)) {
      warnings.add(text);
    }
  } else if (proposal.restores !== undefined) {
    warnings.add("A rollback runs no jobs and undoes none: data stay as they are.");
  }
  const context = { view, nowMs: time.nowMs, pause };
  for (const service of written.flatMap(({ id }) => view.get("service", id) ?? [])) {
    if (warnings.size >= FINDINGS_MAX) break;
    const texts = await warningsOf(context, service, simulation, views.before);
    for (const text of texts) warnings.add(text);
  }
  const subjects = new Set([...changes, ...section.data].map(({ name }) => name));
  for (const { spec } of proposal.content.services) subjects.add(spec.name);
  return {
    version: latest?.number ?? 0,
    changes,
    hazards,
    warnings: mergeWarnings(warnings, subjects),
    waitsFor,
    clusters: clustersIn(views.before, proposal.content),
    data: section.data,
    newPaths: newPaths.length === 0 ? undefined : newPaths,
    present: latest,
    restores: proposal.restores,
    point: changes.length === 0 ? undefined : point,
  };
}

/** Warnings that need the state before the deployment. */
function warningsBeforeDryRun(
  work: ForkWork,
  request: DeployRequest,
  proposal: Proposal,
  mustWait: boolean,
): string[] {
  const view = work.fork.view();
  return [
    ...(mustWait ? [] : jobWarnings(plannedRollout(work, request, proposal), work.time.nowMs)),
    ...(request.withData === true ? interruptionWarnings(view, request.name) : []),
  ];
}

function warningsAfterDryRun(
  views: BeforeAndAfter,
  { content }: Proposal,
  changes: readonly StackChange[],
): string[] {
  const ofClusters = clusterWarnings(views, content, changes);
  if (changes.length === 0) return ofClusters;
  return [
    ...socketWarnings(views.before, content),
    ...idleNodeWarnings(views.after),
    ...ofClusters,
  ];
}

function plannedPoint(work: ForkWork, request: DeployRequest, proposal: Proposal) {
  if (request.withoutPoint === true || request.withData === true) return undefined;
  const stack = findStack(work.fork.view(), request.name);
  const running = stack && runsOf(stack).at(-1);
  const point = neededPoint(plannedRollout(work, request, proposal), running, work.time.nowMs);
  return (
    point && { name: pointNameOf((stack?.deployment.number ?? 0) + 1), volumes: point.volumes }
  );
}

async function plannedData(work: PlanWork, request: DeployRequest, proposal: Proposal) {
  const data = await chooseRollbackData(work, work.stored(), request, proposal);
  if (data !== undefined) {
    requireNoAwaitedJob(plannedRollout(work, request, proposal), work.time.nowMs);
  }
  return data;
}

/** A trial run shows whether the tasks of a scheduled job would fit. */
function startTrialRuns({ fork }: ForkWork, services: readonly Service[]): void {
  for (const job of services.filter(isScheduledJob).filter(isBetweenRuns)) {
    fork.update((tx) => tx.update(startRun(job, { nowMs: tx.nowMs, systemMs: tx.nowMs })));
  }
}

/**
 * Creates the stack in the forked state. The planners keep the data of a service only if its stack
 * exists, and find its cluster in the revision.
 */
function assumeStack(tx: Transaction, name: string, spec: RevisionSpec, newId: () => string): void {
  const revisionId = newId();
  tx.create({ kind: "revision", id: revisionId, spec });
  const stack = findStack(tx, name);
  if (stack !== undefined) {
    tx.update({ ...stack, deployment: { ...stack.deployment, revisionId } });
    return;
  }
  const settings = { author: "", onFailure: "stop", timeoutMs: 0 } as const;
  const deployment = {
    ...settings,
    number: 1,
    revisionId,
    createdAtMs: tx.nowMs,
    state: "deployed",
  } as const;
  tx.create<Stack>({ kind: "stack", id: newId(), name, deployment, history: [], progress: [] });
}

/** Pretends that the artifacts exist, because a dry run uploads nothing. */
function assumeUploaded(
  tx: Transaction,
  { services }: RevisionSpec,
  stacks: readonly string[] | undefined,
): void {
  for (const digest of services.flatMap(({ spec }) => artifactsOf(spec.task.container))) {
    const id = artifactIdOf(digest);
    const known = findArtifact(tx, digest);
    if (known === undefined) {
      tx.create({ kind: "artifact", id, digest, blobs: [], holders: [], stacks });
    } else tx.update({ ...known, stacks });
  }
}

async function warningsOf(
  context: ExplainContext,
  service: Service,
  { before }: Simulation,
  stored: View,
): Promise<string[]> {
  const { view } = context;
  await context.pause();
  const live = [...view.tasksOfService(service.id)].filter(isLive);
  const pending = live.filter((task) => task.status.state === "pending");
  const started = live.filter(
    (task) => wasAssigned(task) && before.has(task.id) && before.get(task.id) === undefined,
  );
  const findings = [
    ...(await explainNoTask(context, service)),
    ...(await explainUnschedulable(context, pending)),
    ...(await explainDataLeftBehind(context, started)),
  ];
  return [
    ...findings.map(({ text, details }) => details.reduce(appendDetail, text)),
    ...newServiceWarnings(view, service.spec, stored.get("service", service.id)?.spec),
  ];
}

/** Appends a detail, which may be a sentence or a phrase. */
function appendDetail(text: string, detail: string): string {
  return /[.:]$/.test(text) ? `${text} ${detail}` : `${text}; ${detail}`;
}
