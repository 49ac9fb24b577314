import type { UsageJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { ControlApi } from "@waggle/swarm-manager";
import type { Node, Task, TaskUsage } from "@waggle/swarm-state";
import {
  groupBy,
  hostnameOf,
  STACK_LABEL,
  USAGE_POINTS_MAX,
  USAGE_STEP_MS,
} from "@waggle/swarm-state/internal";
import { requireControl } from "../control/control.ts";
import { EngineApiError, messageOf, unimplemented } from "../errors.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { json } from "../http/exchange.ts";
import { booleanParameter } from "../http/query.ts";
import { USAGE_NODES_MAX, USAGE_TASKS_MAX } from "../limits.ts";
import { findId } from "../lookups/objects.ts";
import { isRunning, writeUsage } from "../objects/usage.ts";
import type { Router } from "../server/router.ts";

/** The CPU and memory of tasks and services. Not part of Docker's API. */
export function addUsageHandlers(router: Router): void {
  router.serve(endpoints.getUsage, "read", measure);
}

async function measure({ ports, query }: ExchangeFor<"getUsage">): Promise<ReplyFor<"getUsage">> {
  const control = requireControl(ports);
  if (ports.usage === undefined) throw unimplemented("this node does not measure tasks");
  const withHistory = booleanParameter(query, "history");
  const sinceMs = withHistory ? ports.now() - USAGE_POINTS_MAX * USAGE_STEP_MS : Infinity;
  const tasks = withinLimits(await selectTasks(control, query), sinceMs);
  const ofNode = groupBy(tasks, ({ nodeId }) => nodeId);
  const found =
    ofNode.size === 0 ? [] : await control.listNodes({ idPrefixes: [...ofNode.keys()] });
  const nodes = new Map(found.map(({ node }) => [node.id, node]));
  const measured = new Map<string, TaskUsage>();
  const Warnings: string[] = [];
  const measureNode = async (node: Node): Promise<void> => {
    const own = ofNode.get(node.id) ?? [];
    const taskIds = new Set(own.map(({ id }) => id));
    try {
      for (const usage of (await ports.usage?.(node, { taskIds: [...taskIds], withHistory })) ??
        []) {
        if (taskIds.has(usage.taskId)) measured.set(usage.taskId, usage);
      }
    } catch (error) {
      if (own.some(isRunning)) {
        Warnings.push(`No measurements from node ${hostnameOf(node)}: ${messageOf(error)}.`);
      }
    }
  };
  await Promise.all(
    [...nodes.values()].filter(({ status }) => status.state !== "down").map(measureNode),
  );
  const live = tasks.filter(({ nodeId }) => nodes.get(nodeId)?.status.state === "ready");
  return json({
    At: ports.now(),
    Step: USAGE_STEP_MS,
    ...writeUsage(live, nodes, measured, withHistory),
    Warnings: Warnings.toSorted(),
  } satisfies UsageJson);
}

async function selectTasks(control: ControlApi, query: URLSearchParams): Promise<readonly Task[]> {
  const [service, node, stack] = ["service", "node", "stack"].map((key) => query.get(key) ?? "");
  return control.listTasks({
    ...(service && { serviceIds: [await findId(control, "service", service)] }),
    ...(node && { nodeIds: [await findId(control, "node", node)] }),
    ...(stack && { labels: [`${STACK_LABEL}=${stack}`] }),
  });
}

/** The running tasks. If the limits allow it, including those that have ended since `sinceMs`. */
function withinLimits(tasks: readonly Task[], sinceMs: number): readonly Task[] {
  const fits = (some: readonly Task[]): boolean =>
    some.length <= USAGE_TASKS_MAX &&
    new Set(some.map(({ nodeId }) => nodeId)).size <= USAGE_NODES_MAX;
  const recent = tasks.filter(
    (task) =>
      isRunning(task) || (task.status.container !== undefined && task.status.appliedAtMs > sinceMs),
  );
  if (fits(recent)) return recent;
  const running = recent.filter(isRunning);
  if (fits(running)) return running;
  throw new EngineApiError(
    400,
    `at most ${USAGE_TASKS_MAX} tasks on ${USAGE_NODES_MAX} nodes can be measured per request: select a stack, a service or a node`,
  );
}
