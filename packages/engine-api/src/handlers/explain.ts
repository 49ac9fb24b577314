import type { ExplanationJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { ProposedChange } from "@waggle/swarm-manager";
import type { Service, ServiceSpec } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import { readJson } from "../http/body.ts";
import { type Exchange, json, type JsonReply } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { count, nullable, text } from "../json/values.ts";
import { findId } from "../lookups/objects.ts";
import { listReplicaTasks } from "../lookups/tasks.ts";
import { writeExplanation, writePreview } from "../objects/explanation.ts";
import { randomServiceName } from "../objects/service-names.ts";
import { serviceSpec } from "../objects/service-spec.ts";
import { withChosenSignal } from "../objects/stop-signal.ts";
import type { Router } from "../server/router.ts";
import { resolveSpec } from "./services.ts";
import { explainUncreated } from "./stacks/handlers.ts";

const planRequest = record("PlanRequest", {
  fields: {
    action: field("Action", text),
    service: field("Service", text),
    node: field("Node", text),
    replicas: field("Replicas", nullable(count)),
    spec: field("Spec", nullable(serviceSpec)),
  },
});

type PlanRequest = ReturnType<typeof planRequest.read>;

/** The fields that each action needs. It accepts no others. */
const ACTIONS: ReadonlyMap<string, string> = new Map([
  ["create", "Spec"],
  ["update", "Service, Spec"],
  ["scale", "Service, Replicas"],
  ["rollback", "Service"],
  ["restart", "Service"],
  ["drain", "Node"],
]);

/** Why objects are in their state, and what a change would do. Not part of Docker's API. */
export function addExplainHandlers(router: Router): void {
  router.serve(endpoints.explainService, "read", (exchange) => explain("service", exchange));
  router.serve(endpoints.explainTask, "read", (exchange) => explain("task", exchange));
  router.serve(endpoints.explainNode, "read", (exchange) => explain("node", exchange));
  router.serve(endpoints.planChange, "deploy", async (exchange) => {
    const control = requireControl(exchange.ports);
    const request = planRequest.read(await readJson(exchange.request), "");
    checkFields(request);
    return json(writePreview(await control.previewChange(await resolveChange(exchange, request))));
  });
}

async function explain(
  kind: "service" | "task" | "node",
  { ports, params }: Exchange,
): Promise<JsonReply<ExplanationJson>> {
  const control = requireControl(ports);
  const name = params["id"] ?? "";
  const tasks = kind === "task" ? await listReplicaTasks(control, name) : [];
  const [newest] = tasks.toSorted((a, b) => b.createdAtMs - a.createdAtMs || b.version - a.version);
  const awaited = kind === "service" ? await explainUncreated(control, name) : undefined;
  if (awaited !== undefined) return json(awaited);
  const id = newest?.id ?? (await findId(control, kind, name));
  return json(writeExplanation(await control.explain({ kind, id })));
}

function checkFields({ action, service, node, replicas, spec }: PlanRequest): void {
  const needed = ACTIONS.get(action);
  if (needed === undefined) {
    throw new EngineApiError(400, `Action must be one of ${[...ACTIONS.keys()].join(", ")}`);
  }
  const fields = { Service: service, Node: node, Replicas: replicas, Spec: spec };
  const given = Object.entries(fields).filter(([, value]) => value !== undefined && value !== "");
  if (given.map(([name]) => name).join(", ") !== needed) {
    throw new EngineApiError(400, `a plan for ${action} needs exactly these fields: ${needed}`);
  }
}

async function resolveChange({ ports }: Exchange, request: PlanRequest): Promise<ProposedChange> {
  const control = requireControl(ports);
  if (request.action === "drain") {
    const { node } = await control.getNode(await findId(control, "node", request.node));
    return { type: "update-node", nodeId: node.id, spec: { ...node.spec, availability: "drain" } };
  }
  const spec = request.spec && (await resolveSpec(ports, request.spec));
  if (request.action === "create" && spec !== undefined) {
    return {
      type: "create",
      spec: withChosenSignal({ ...spec, name: spec.name || randomServiceName() }),
    };
  }
  const serviceId = await findId(control, "service", request.service);
  if (request.action === "rollback") return { type: "rollback", serviceId };
  const { service } = await control.getService(serviceId);
  if (spec !== undefined) {
    return { type: "update", serviceId, spec: withChosenSignal(spec, service.spec) };
  }
  const { replicas } = request;
  const changed = replicas === undefined ? restarted(service) : scaled(service, replicas);
  return { type: "update", serviceId, spec: changed };
}

/** Returns the spec that `docker service update --force` would send. */
function restarted({ spec }: Service): ServiceSpec {
  return { ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } };
}

/** Returns the spec that `docker service scale` would send. */
function scaled({ spec }: Service, replicas: number): ServiceSpec {
  const { mode } = spec;
  if (mode.type === "replicated") return { ...spec, mode: { ...mode, replicas } };
  if (mode.type === "replicated-job") {
    return { ...spec, mode: { ...mode, totalCompletions: replicas } };
  }
  throw new EngineApiError(400, `${spec.name} has one task on each node, so it cannot be scaled`);
}
