import type { Node, NodeDescription, Service } from "@waggle/swarm-state";
import { routesOf } from "@waggle/swarm-state/internal";
import { type ExplainContext, problem } from "../../explain/context.ts";
import type { Finding } from "../../explain/explanation.ts";
import { pluralize, nodeNames } from "../../rules/format.ts";

/**
 * Lists the routes that a node reports as failing. The report of a node that is down is outdated,
 * and ignored.
 */
export function failingRoutesOf({
  status,
  description,
}: Node): NonNullable<NodeDescription["failingRoutes"]> {
  return (status.state === "down" ? undefined : description?.failingRoutes) ?? [];
}

/** One finding for each route of these services whose requests mostly fail on some node. */
export async function explainFailingRoutes(
  { view, pause }: ExplainContext,
  services: readonly Service[],
): Promise<(Finding & { readonly host: string })[]> {
  if (services.every((service) => routesOf(service).length === 0)) return [];
  const reports = new Map<string, { status: number; nodeIds: string[] }>();
  for (const node of view.list("node")) {
    for (const { host, path, status } of failingRoutesOf(node)) {
      const report = reports.get(host + path) ?? { status, nodeIds: [] };
      report.nodeIds.push(node.id);
      reports.set(host + path, report);
    }
    await pause();
  }
  return services.flatMap((service) =>
    routesOf(service).flatMap(({ host, path }) => {
      const report = reports.get(host + path);
      if (report === undefined) return [];
      const { status, nodeIds } = report;
      const { name } = service.spec;
      const text = `Most requests for ${host}${path} fail with a server error, such as status ${status}.`;
      const finding = problem("route-failing", text, {
        details: [
          `They reach ${name} through ${pluralize(nodeIds.length, "node")} (${nodeNames(view, nodeIds)}).`,
        ],
        advice: [`Read its output: \`swarm-node service logs --tail 50 ${name}\`.`],
        related: [{ kind: "service", id: service.id, name }],
      });
      return { ...finding, host };
    }),
  );
}
