import type { Transaction } from "@waggle/swarm-state";
import type { ControlContext, ReadMethods } from "../control/method.ts";
import { createExplainContext, type ExplainContext, rankFindings } from "../explain/context.ts";
import type { ChangePreview, Explanation, ProposedChange } from "../explain/explanation.ts";
import { withFailingWork } from "../explain/failing-work.ts";
import { withFork } from "../explain/fork.ts";
import { explainIngress } from "../explain/ingress.ts";
import { guardTransaction } from "../features/users/access/guard.ts";
import { requireObject } from "../require.ts";
import type { NamedObject } from "../rules/format.ts";

/** Reads that explain the state, or the effects of a change. */
export interface ExplainReads {
  /**
   * Why a service, task or node is in its state. The explanation follows from the state, so it
   * survives a change of leader. Only findings with the causes `work-failing` and `state-differs`
   * come from the memory of the current leader.
   */
  explain(object: Pick<NamedObject, "kind" | "id">): Promise<Explanation>;
  /**
   * Which tasks a change would start and stop, and which would not fit. Fails as the real request
   * would. Changes nothing.
   */
  previewChange(change: ProposedChange): Promise<ChangePreview>;
}

/**
 * The reads `explain` and `previewChange`. Both work on a fork of the state, so that they can yield
 * to other requests and still see a consistent snapshot. They are rarely used, so their code is
 * loaded on demand.
 */
export const explainReads: ReadMethods<ExplainReads> = {
  explain: async (view, { kind, id }, context) => {
    const explanation = await withFork(context, ({ fork, time, pause }) =>
      explainObject(createExplainContext(fork.view(), time.nowMs, pause), { kind, id }, context),
    );
    if (kind === "service") return withFailingWork(explanation, context, { serviceId: id });
    const isManager = kind === "node" && view.get(kind, id)?.manager !== undefined;
    return isManager ? withFailingWork(explanation, context, {}) : explanation;
  },
  previewChange: (_view, change, context) =>
    withFork(context, async (work) => {
      const { previewChange } = await import("../explain/preview-change.ts");
      const { membership, caller } = context;
      const guard = (tx: Transaction): Transaction => guardTransaction(tx, caller);
      return previewChange({ ...work, membership, guard }, change);
    }),
};

async function explainObject(
  context: ExplainContext,
  { kind, id }: Pick<NamedObject, "kind" | "id">,
  { gossip, managers }: ControlContext,
): Promise<Explanation> {
  const { view } = context;
  if (kind === "task") {
    const { explainTask } = await import("../explain/task-findings.ts");
    return explainTask(context, requireObject(view, kind, id));
  }
  if (kind === "service") {
    const { explainService } = await import("../explain/explain-service.ts");
    const { explainDeployment } = await import("../features/stacks/explain.ts");
    const { explainRoutes } = await import("../features/routes/views.ts");
    const { explainNetworkCapacity } = await import("../explain/capacity.ts");
    const service = requireObject(view, kind, id);
    const own = await explainService(context, service);
    const routes = await explainRoutes(context, [service]);
    const findings = rankFindings([
      ...own.findings,
      ...routes,
      ...explainIngress(view, [service]),
      ...(await explainNetworkCapacity(context, [service])),
    ]);
    return { ...own, findings: [...findings, ...explainDeployment(view, service)] };
  }
  const { explainNode } = await import("../explain/explain-node.ts");
  const isSilent = gossip?.stateOf(id) === "suspect" || gossip?.stateOf(id) === "dead";
  const node = requireObject(view, kind, id);
  const own = await explainNode(context, node, {
    suspicion: isSilent ? gossip.suspicionOf?.(id) : undefined,
    manager: managers().get(id),
  });
  if (node.manager === undefined) return own;
  const { explainSwarmLimits } = await import("../features/alerts/swarm-limits.ts");
  return {
    ...own,
    findings: rankFindings([...own.findings, ...(await explainSwarmLimits(context))]),
  };
}
