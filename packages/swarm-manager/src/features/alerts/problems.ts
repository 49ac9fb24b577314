import type { Change, Node, Service, Task, View } from "@waggle/swarm-state";
import { STACK_LABEL, volumeNamed } from "@waggle/swarm-state";
import { isOneOff, isScaledToZero } from "@waggle/swarm-state/internal";
import type { ManagerView } from "../../control/api.ts";
import type { ControlContext } from "../../control/method.ts";
import type { ExplainContext } from "../../explain/context.ts";
import { findingsOfNode } from "../../explain/explain-node.ts";
import { findingsOfService } from "../../explain/explain-service.ts";
import type { Finding, FindingCause } from "../../explain/explanation.ts";
import { failingWorkFinding } from "../../explain/failing-work.ts";
import { withFork } from "../../explain/fork.ts";
import type { FailingWork, LeaderContext } from "../../loop/reconcilers.ts";
import { isLive } from "../../planner/task-facts.ts";
import { membersOf } from "../../rules/stack-members.ts";
import { namedNode } from "../../rules/words.ts";
import { explainCertificates } from "../routes/views.ts";
import { explainFailures } from "../stacks/explain.ts";
import { ALERT_AFTER_MS, ALERT_LINE_MAX, ALERT_SWEEP_MS_PER_OBJECT } from "./limits.ts";

/** What alerts need of the leader. */
export interface LeaderFacts
  extends LeaderContext, Pick<ControlContext, "managers" | "membership"> {
  /** Resolves when a quorum has confirmed the leader. */
  readonly barrier: () => Promise<void>;
  readonly failingWork: () => readonly FailingWork[];
  readonly load?: (<T>(code: Promise<T>) => Promise<T>) | undefined;
}

/** A finding of `explain` that deserves an alert. */
export interface Problem {
  /** `KIND/ID/TOPIC`. Problems with the same key are one alert. */
  readonly key: string;
  readonly subject: string;
  readonly finding: Finding;
  /** The lost node that has caused it. The problem is then a part of that node's alert. */
  readonly lostNodeId?: string | undefined;
  /** Whether a user expects it. It then begins no alert, and ends none. */
  readonly isExpected?: boolean;
  /** For a crash after which the task runs again: its time. */
  readonly lastMs?: number | undefined;
}

/** A crash loop goes through several of these causes, and is one problem. */
const OF_TASKS: ReadonlySet<FindingCause> = new Set([
  ...(["failed", "rejected", "restarted", "not-restarted", "starting", "task-paused"] as const),
  ...(["no-suitable-node", "node-without-task", "replacement-held"] as const),
  ...(["waits-for-volume", "waits-for-old-task"] as const),
]);

/** The nodes have these findings too. */
const OF_NODES: ReadonlySet<FindingCause> = new Set(["node-condition", "port-not-open"] as const);

/** The problems of a swarm. It explains only the objects that have changed, and from time to time all. */
export class Problems {
  readonly #facts: LeaderFacts;
  /** Both name objects as `KIND/ID`. */
  readonly #changed = new Set<string>();
  readonly #found = new Map<string, readonly Problem[]>();
  #hasNodeChanged = false;
  #sweepAtMs = 0;

  constructor(facts: LeaderFacts) {
    this.#facts = facts;
  }

  note(change: Change, view: View): void {
    const { object } = change;
    if (object.kind === "task") this.#noteTasks([object]);
    else if (object.kind === "volume") this.#noteTasks(view.listBy("task", "volume", object.name));
    else if (["node", "service", "stack"].includes(object.kind))
      this.#changed.add(`${object.kind}/${object.id}`);
    if (object.kind !== "node" || change.type === "create") return;
    const before = change.type === "update" ? (change.previous as Node | undefined) : undefined;
    if (before?.status.state === object.status.state) return;
    this.#noteTasks(view.tasksOfNode(object.id));
    this.#hasNodeChanged = true;
  }

  #noteTasks(tasks: Iterable<Task>): void {
    for (const { serviceId } of tasks) this.#changed.add(`service/${serviceId}`);
  }

  /** With `isFresh`, it explains the known problems again too. */
  search(isFresh: boolean): Promise<readonly Problem[]> {
    return withFork(this.#facts, async ({ fork, pause }) => {
      const known = isFresh || this.#hasNodeChanged ? this.#found.keys() : [];
      const names = new Set([...this.#changed, ...known]);
      this.#changed.clear();
      this.#hasNodeChanged = false;
      const context = { view: fork.view(), nowMs: this.#facts.clock.now(), pause };
      const managers = this.#facts.managers();
      // The state does not say whether a manager answers.
      for (const id of managers.keys()) names.add(`node/${id}`);
      for (const name of this.#sweep(context)) names.add(name);
      for (const name of names) {
        const problems = await problemsOf(context, name, managers);
        if (problems.length > 0) this.#found.set(name, problems);
        else this.#found.delete(name);
        await pause();
      }
      const work = this.#facts.failingWork().flatMap((each) => ofWork(context.view, each));
      return [...this.#found.values(), work].flat();
    });
  }

  *#sweep({ view, nowMs }: ExplainContext): Generator<string> {
    if (nowMs < this.#sweepAtMs) return;
    const size = view.count("node") + view.count("task");
    this.#sweepAtMs = nowMs + Math.max(ALERT_AFTER_MS, size * ALERT_SWEEP_MS_PER_OBJECT);
    yield* this.#found.keys();
    for (const kind of ["node", "service", "stack"] as const)
      for (const { id } of view.list(kind)) yield `${kind}/${id}`;
  }
}

async function problemsOf(
  context: ExplainContext,
  name: string,
  managers: ReadonlyMap<string, ManagerView>,
): Promise<Problem[]> {
  const { view } = context;
  const [kind, id] = name.split("/") as ["node" | "service" | "stack", string];
  const object = view.get(kind, id);
  if (object === undefined) return [];
  if (object.kind === "service") return ofService(context, object);
  if (object.kind === "node") return ofNode(context, object, managers.get(id));
  const [key, subject] = [`${name}/deployment`, `stack ${object.name}`];
  const findings = explainFailures(view, object).filter(isProblem);
  return findings.map((finding) => ({ key, subject, finding }));
}

/** The services of a standby copy have its findings too. */
function ofNode(context: ExplainContext, node: Node, manager: ManagerView | undefined): Problem[] {
  const subject = `node ${namedNode(context.view, node.id).name}`;
  return findingsOfNode(context, node, { manager, suspicion: undefined })
    .filter((finding) => isProblem(finding) && finding.cause !== "standby")
    .map((finding) => {
      const { cause, text } = finding;
      const own = cause === "node-condition" ? text.slice(0, ALERT_LINE_MAX) : cause;
      const topic = node.status.state === "down" ? "node-down" : own;
      const isExpected = isRetired(node) || (cause === "volume-pinned" && !isLost(node));
      return { key: `node/${node.id}/${topic}`, subject, finding, isExpected };
    });
}

async function ofService(context: ExplainContext, service: Service): Promise<Problem[]> {
  const { view } = context;
  if (isOneOff(service.spec) || isScaledToZero(service)) return [];
  const findings = await findingsOfService(context, service);
  findings.push(...(await explainCertificates(context, service)));
  const lostIn = ({ related }: Finding) => related.find(({ id }) => isLost(view.get("node", id)));
  const move = findings.find((finding) => finding.cause === "moved" && lostIn(finding));
  const isStarting = (task?: Task) => task && isLive(task) && task.status.state !== "running";
  return findings
    .filter((finding) => isProblem(finding) && !OF_NODES.has(finding.cause))
    .map((finding) => {
      const { cause, atMs, related } = finding;
      const waits = related.some(({ id }) => isStarting(view.get("task", id)));
      return {
        key: `service/${service.id}/${OF_TASKS.has(cause) ? "tasks" : cause}`,
        subject: `service ${service.spec.name}`,
        finding,
        // A task that fits on no node names all kinds of nodes, also lost ones that it never ran on.
        lostNodeId:
          (cause === "no-suitable-node" ? move && lostIn(move) : lostIn(finding))?.id ??
          (OF_TASKS.has(cause) ? lostNodeOfStack(view, service) : undefined),
        lastMs: cause === "restarted" && !waits ? atMs : undefined,
      };
    });
}

/** The lost node without which another service of the stack is down. A web server often fails without its database. */
function lostNodeOfStack(view: View, { id, spec }: Service): string | undefined {
  const stack = spec.labels[STACK_LABEL];
  const isOnLost = ({ nodeId }: Task): boolean => isLost(view.get("node", nodeId));
  for (const other of stack === undefined ? [] : membersOf(view, "service", stack)) {
    if (other.id === id || other.jobStatus !== undefined) continue;
    if (![...view.listBy("task", "running", other.id)].every(isOnLost)) continue;
    const tasks = [...view.tasksOfService(other.id)];
    const lost = tasks.some(isLive) ? tasks.find(isOnLost) : undefined;
    if (lost !== undefined) return lost.nodeId;
  }
  return undefined;
}

function ofWork(view: View, work: FailingWork): Problem[] {
  const { reconciler, key } = work;
  if (reconciler === "alerts" && key === "webhook") return [];
  const volume = view.get("volume", key) ?? volumeNamed(view, key);
  const nodeIds = [key, volume?.nodeId, volume?.move?.toNodeId, volume?.standby?.copy?.nodeId];
  const lostNodeId = nodeIds.find((id) => isLost(view.get("node", id ?? "")));
  const finding = failingWorkFinding(work);
  const subject = `background work (${reconciler})`;
  return [{ key: `work/${reconciler}/failing`, subject, finding, lostNodeId }];
}

function isProblem({ severity }: Finding): boolean {
  return severity === "problem";
}

/** Users drain a worker before they switch it off. A drained manager still counts for the quorum. */
function isRetired({ spec, manager }: Node): boolean {
  return spec.availability === "drain" && manager === undefined;
}

function isLost(node: Node | undefined): boolean {
  return node?.status.state === "down" && !isRetired(node);
}
