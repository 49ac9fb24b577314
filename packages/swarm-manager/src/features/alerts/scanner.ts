import type { Change, Node, Task, View } from "@waggle/swarm-state";
import type { ControlContext } from "../../control/method.ts";
import { createExplainContext, type ExplainContext } from "../../explain/context.ts";
import { withFork } from "../../explain/fork.ts";
import type { FailingWork, LeaderContext } from "../../loop/reconcilers.ts";
import { failingRoutesOf } from "../routes/failing.ts";
import { ALERT_AFTER_MS } from "./limits.ts";
import { type Problem, problemsOf, SWARM_LIMITS } from "./problems.ts";
import { failoverProblems, problemsOfSwarm } from "./swarm-problems.ts";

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
      const context = createExplainContext(fork.view(), this.#alertContext.clock.now(), pause);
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
      return [
        ...this.#found.values(),
        await failoverProblems(context),
        problemsOfSwarm(context, managers, this.#alertContext.failingWork()),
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
