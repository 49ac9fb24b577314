import type { Change, Node, Service, Task, View } from "@waggle/swarm-state";
import { volumeNamed } from "@waggle/swarm-state";
import { isOneOff, isScaledToZero } from "@waggle/swarm-state/internal";
import type { ManagerView } from "../../control/api.ts";
import type { ControlContext } from "../../control/method.ts";
import { backupFindings } from "../../explain/backups.ts";
import { shortageFindings } from "../../explain/offsite-space.ts";
import { offsiteFindings, shrinkFindings } from "../../explain/offsite.ts";
import { awaitingConfirmation, offsiteOf, offsiteProblem } from "../../rules/offsite.ts";
import { networkCapacityFindings, nodeCapacityFindings } from "../../explain/capacity.ts";
import type { ExplainContext, TopicFinding } from "../../explain/context.ts";
import { blockedPathFindings, blockedPathsOf } from "../../explain/blocked-paths.ts";
import { findingsOfNode } from "../../explain/explain-node.ts";
import { findingsOfService } from "../../explain/explain-service.ts";
import type { Finding, FindingCause } from "../../explain/explanation.ts";
import { failingWorkFinding } from "../../explain/failing-work.ts";
import { protectionOf } from "../../explain/failover.ts";
import { withFork } from "../../explain/fork.ts";
import { ingressFindings } from "../../explain/ingress.ts";
import { stateFindings } from "../../explain/state-check.ts";
import type { FailingWork, LeaderContext } from "../../loop/reconcilers.ts";
import { isLive } from "../../planner/task-predicates.ts";
import { namedNode } from "../../rules/format.ts";
import { explainFailingRoutes, failingRoutesOf } from "../routes/failing.ts";
import { explainCertificates } from "../routes/views.ts";
import { explainFailures, explainUndoneJobs } from "../stacks/explain.ts";
import { causeCodesOfNode, causeCodesOfPaths, causeCodesOfService, isCrash } from "./causes.ts";
import { ALERT_AFTER_MS, ALERT_LINE_MAX } from "./limits.ts";
import { isLost, isRetired, lostNodeOfFinding, lostNodeOfStack } from "./lost-nodes.ts";
import { swarmLimitFindings } from "./swarm-limits.ts";

/**
 * The leader periodically scans all objects, to find what expires. It waits this time for each node
 * and task, but at least a minute.
 */
const ALERT_SWEEP_MS_PER_OBJECT = 10;

/** The leader's context, extended with what alerts need. Every feature's reconciler receives it. */
export interface AlertContext
  extends LeaderContext, Pick<ControlContext, "managers" | "membership"> {
  /** Resolves when a quorum has confirmed the leader. */
  readonly barrier: () => Promise<void>;
  readonly failingWork: () => readonly FailingWork[];
  readonly load?: (<T>(code: Promise<T>) => Promise<T>) | undefined;
}

/** A finding of `explain` that deserves an alert. */
export interface Problem {
  /** `KIND/ID/TOPIC`. Problems with the same key are one alert, if they begin together. */
  readonly key: string;
  readonly subject: string;
  readonly finding: Finding;
  /**
   * Codes that distinguish its cause from others with the same key. A code that no open alert
   * covers gets a follow-up alert. Default: none.
   */
  readonly causeCodes?: readonly string[];
  /** The lost node that has caused it. The problem is then a part of that node's alert. */
  readonly lostNodeId?: string | undefined;
  /**
   * Whether users expect it, as after they have drained a node. Such a problem neither opens nor
   * closes an alert.
   */
  readonly isExpected?: boolean;
  /** The time of the last crash, if the task runs again. */
  readonly lastMs?: number | undefined;
}

/** Stands for the swarm's roots and limits in the lists of objects to explain. */
const SWARM_LIMITS = "swarm/limits";

/** A crash loop goes through several of these causes, and is one problem. */
const TASK_CAUSES: ReadonlySet<FindingCause> = new Set([
  ...(["failed", "rejected", "restarted", "not-restarted", "starting", "task-paused"] as const),
  ...(["no-suitable-node", "node-without-task", "replacement-held"] as const),
  ...(["waits-for-volume", "waits-for-old-task"] as const),
]);

/** A node or a volume reports these causes, so its services need no alerts for them. */
const REPORTED_CAUSES: ReadonlySet<FindingCause> = new Set([
  "node-condition",
  "port-not-open",
  "auto-failover",
  "failing-over",
] as const);

/**
 * Finds the problems of a swarm. It explains only the objects that have changed, and from time to
 * time all objects.
 */
export class ProblemScanner {
  readonly #alertContext: AlertContext;
  /** The objects to explain again, as `KIND/ID`. */
  readonly #changed = new Set<string>();
  /** The known problems, by `KIND/ID` of their object. */
  readonly #found = new Map<string, readonly Problem[]>();
  #hasNodeChanged = false;
  #sweepAtMs = 0;

  constructor(alertContext: AlertContext) {
    this.#alertContext = alertContext;
  }

  note(change: Change, view: View): void {
    const { object } = change;
    if (object.kind === "task") this.#noteTasks([object]);
    else if (object.kind === "volume") this.#noteTasks(view.listBy("task", "volume", object.name));
    else if (["node", "service", "stack"].includes(object.kind)) {
      this.#changed.add(`${object.kind}/${object.id}`);
    }
    if (["cluster", "issuers", "network"].includes(object.kind)) this.#changed.add(SWARM_LIMITS);
    if (object.kind !== "node" || change.type === "create") return;
    const before = change.type === "update" ? (change.previous as Node | undefined) : undefined;
    for (const { host } of [before ?? object, object].flatMap(failingRoutesOf)) {
      for (const { id } of view.listBy("service", "host", host)) this.#changed.add(`service/${id}`);
    }
    if (before?.status.state === object.status.state) return;
    this.#noteTasks(view.tasksOfNode(object.id));
    this.#hasNodeChanged = true;
  }

  #noteTasks(tasks: Iterable<Task>): void {
    for (const { serviceId, addresses = [] } of tasks) {
      this.#changed.add(`service/${serviceId}`);
      for (const { networkId } of addresses) this.#changed.add(`network/${networkId}`);
    }
  }

  /**
   * Returns all problems. `scope` says which objects it explains again: those that have changed, or
   * also those with known problems.
   */
  search(scope: "changed" | "changed-and-known"): Promise<readonly Problem[]> {
    return withFork(this.#alertContext, async ({ fork, pause }) => {
      // The state of a node can be the cause of any known problem.
      const includesKnown = scope === "changed-and-known" || this.#hasNodeChanged;
      const known = includesKnown ? this.#found.keys() : [];
      const names = new Set([...this.#changed, ...known]);
      this.#changed.clear();
      this.#hasNodeChanged = false;
      const context = { view: fork.view(), nowMs: this.#alertContext.clock.now(), pause };
      const managers = this.#alertContext.managers();
      // The state does not say whether a manager is reachable.
      for (const id of managers.keys()) names.add(`node/${id}`);
      for (const name of this.#sweep(context)) names.add(name);
      for (const name of names) {
        const problems = await problemsOf(context, name, managers);
        if (problems.length > 0) this.#found.set(name, problems);
        else this.#found.delete(name);
        await pause();
      }
      const work = this.#alertContext
        .failingWork()
        .flatMap((each) => problemsOfWork(context.view, each));
      return [
        ...this.#found.values(),
        work,
        await failoverProblems(context),
        backupProblems(context),
        offsiteProblems(context),
        shrinkProblems(context),
        shortageProblems(context),
        ingressProblems(context),
        pathProblems(context),
        stateDivergenceProblems(context, managers),
      ].flat();
    });
  }

  /**
   * All objects, if it is time to explain them again. Some problems come without a change, such as
   * an expiring certificate.
   */
  *#sweep({ view, nowMs }: ExplainContext): Generator<string> {
    if (nowMs < this.#sweepAtMs) return;
    const size = view.count("node") + view.count("task");
    this.#sweepAtMs = nowMs + Math.max(ALERT_AFTER_MS, size * ALERT_SWEEP_MS_PER_OBJECT);
    yield* this.#found.keys();
    yield SWARM_LIMITS;
    for (const kind of ["node", "service", "stack", "network"] as const) {
      for (const { id } of view.list(kind)) yield `${kind}/${id}`;
    }
  }
}

async function problemsOf(
  context: ExplainContext,
  name: string,
  managers: ReadonlyMap<string, ManagerView>,
): Promise<Problem[]> {
  const { view } = context;
  const about = (subject: string, found: readonly TopicFinding[]): Problem[] =>
    found.map(({ topic, ...rest }) => ({ key: `${name}/${topic}`, subject, ...rest }));
  if (name === SWARM_LIMITS) return about("the swarm", await swarmLimitFindings(context));
  const [kind, id] = name.split("/") as ["node" | "service" | "stack" | "network", string];
  const object = view.get(kind, id);
  if (object === undefined) return [];
  if (object.kind === "service") return problemsOfService(context, object);
  if (object.kind === "network") {
    return about(`network ${object.spec.name}`, await networkCapacityFindings(context, object));
  }
  if (object.kind === "node") {
    return [
      ...problemsOfNode(context, object, managers.get(id)),
      ...about(`node ${namedNode(view, id).name}`, nodeCapacityFindings(view, object)),
    ];
  }
  const causeCodes = [`revision-${object.deployment.number}`];
  return about(`stack ${object.name}`, [
    ...explainFailures(view, object)
      .filter(isProblem)
      .map((finding) => ({ topic: "deployment", finding, causeCodes })),
    ...explainUndoneJobs(view, object).map((finding) => ({
      topic: finding.cause,
      finding,
      causeCodes: [],
    })),
  ]);
}

/**
 * The problems of a node. Those of standby copies are left out, because they are reported for their
 * services. So are suspicions, which end soon either way.
 */
function problemsOfNode(
  context: ExplainContext,
  node: Node,
  manager: ManagerView | undefined,
): Problem[] {
  const subject = `node ${namedNode(context.view, node.id).name}`;
  return findingsOfNode(context, node, { manager, suspicion: undefined })
    .filter(
      (finding) => isProblem(finding) && !["standby", "node-suspected"].includes(finding.cause),
    )
    .map((finding) => {
      const { cause, text } = finding;
      // Each condition of a node is an alert of its own. All findings of a node that is down are
      // one alert.
      const ownTopic = cause === "node-condition" ? text.slice(0, ALERT_LINE_MAX) : cause;
      const topic = node.status.state === "down" ? "node-down" : ownTopic;
      const isExpected = isRetired(node) || (cause === "volume-pinned" && !isLost(node));
      const causeCodes = causeCodesOfNode(node, finding);
      return { key: `node/${node.id}/${topic}`, subject, finding, causeCodes, isExpected };
    });
}

async function problemsOfService(context: ExplainContext, service: Service): Promise<Problem[]> {
  const { view } = context;
  if (isOneOff(service.spec) || isScaledToZero(service)) return [];
  const findings: (Finding & { readonly host?: string })[] = [
    ...(await findingsOfService(context, service)),
    ...(await explainFailingRoutes(context, [service])),
    ...(await explainCertificates(context, service)),
  ];
  const problemOf = ({ host, ...finding }: (typeof findings)[number]): Problem => {
    const { cause, atMs, related } = finding;
    const isOfTasks = TASK_CAUSES.has(cause);
    const causeCodes = host === undefined ? causeCodesOfService(view, service, finding) : [host];
    const mayMissOthers = cause === "route-failing" || (isOfTasks && isCrash(causeCodes));
    const runsAgain =
      cause === "restarted" && !related.some(({ id }) => isStarting(view.get("task", id)));
    return {
      key: `service/${service.id}/${isOfTasks ? "tasks" : cause}`,
      subject: `service ${service.spec.name}`,
      finding,
      causeCodes,
      lostNodeId:
        lostNodeOfFinding(view, service, finding) ??
        (mayMissOthers ? lostNodeOfStack(view, service) : undefined),
      lastMs: runsAgain ? atMs : undefined,
    };
  };
  return findings
    .filter((finding) => isProblem(finding) && !REPORTED_CAUSES.has(finding.cause))
    .map(problemOf);
}

function isStarting(task: Task | undefined): boolean {
  return task !== undefined && isLive(task) && task.status.state !== "running";
}

function problemsOfWork(view: View, work: FailingWork): Problem[] {
  const { reconciler, key } = work;
  // An alert about the webhook would have to go through that webhook.
  if (reconciler === "alerts" && key === "webhook") return [];
  // The key of some reconcilers names a node or a volume.
  const volume = view.get("volume", key) ?? volumeNamed(view, key);
  const nodeIds = [key, volume?.nodeId, volume?.move?.toNodeId, volume?.standby?.copy?.nodeId];
  const lostNodeId = nodeIds.find((id) => isLost(view.get("node", id ?? "")));
  const finding = failingWorkFinding(work);
  const subject = `background work (${reconciler})`;
  return [
    { key: `work/${reconciler}/failing`, subject, finding, causeCodes: [work.code], lostNodeId },
  ];
}

/** One cause can disarm the failover of many volumes, so they share one alert. */
async function failoverProblems(context: ExplainContext): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const volume of context.view.listBy("volume", "state", "standby")) {
    const protection = protectionOf(context, volume);
    await context.pause();
    if (protection === undefined || !isProblem(protection.finding)) continue;
    const { topic, ...rest } = protection;
    problems.push({ key: `swarm/failover/${topic}`, subject: "automatic failover", ...rest });
  }
  return problems;
}

function backupProblems(context: ExplainContext): Problem[] {
  const late = backupFindings(context).filter(isProblem);
  return late.map((finding) => ({ key: "swarm/backup/late", subject: "the swarm", finding }));
}

function offsiteProblems(context: ExplainContext): Problem[] {
  const offsite = offsiteOf(context.view);
  const code = offsite && offsiteProblem(offsite, context.nowMs);
  if (code === undefined) return [];
  const alert = { key: "swarm/backup/offsite", subject: "the swarm", causeCodes: [code] };
  return offsiteFindings(context).map((finding) => ({ ...alert, finding }));
}

/** Each further shrink gets a follow-up alert. */
function shrinkProblems(context: ExplainContext): Problem[] {
  const offsite = offsiteOf(context.view);
  const causeCodes = offsite ? awaitingConfirmation(offsite).map(({ name }) => name) : [];
  const alert = { key: "swarm/backup/shrunk", subject: "the swarm", causeCodes };
  return shrinkFindings(context).map((finding) => ({ ...alert, finding }));
}

function shortageProblems({ view }: ExplainContext): Problem[] {
  return shortageFindings(view).map(({ topic, ...rest }) => ({
    key: `swarm/backup/${topic}`,
    subject: "the swarm",
    ...rest,
  }));
}

function ingressProblems({ view }: ExplainContext): Problem[] {
  const key = "swarm/ingress/full";
  return ingressFindings(view).map((finding) => ({ key, subject: "the swarm", finding }));
}

/** One firewall rule can block the paths of all nodes, so they share one alert. */
function pathProblems({ view }: ExplainContext): Problem[] {
  const paths = blockedPathsOf(view);
  return blockedPathFindings(view, paths).map((finding) => {
    const causeCodes = causeCodesOfPaths(paths);
    return { key: "swarm/overlay/blocked", subject: "the swarm", finding, causeCodes };
  });
}

function stateDivergenceProblems(
  { view }: ExplainContext,
  managers: ReadonlyMap<string, ManagerView>,
): Problem[] {
  const [anyManager] = managers.values();
  return stateFindings(view, anyManager).map((finding) => {
    const causeCodes = finding.related.map(({ id }) => id);
    return { key: "swarm/state/differs", subject: "the swarm", finding, causeCodes };
  });
}

function isProblem({ severity }: Finding): boolean {
  return severity === "problem";
}
