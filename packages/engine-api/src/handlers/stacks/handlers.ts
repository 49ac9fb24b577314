import type { ExplanationJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { ControlApi } from "@waggle/swarm-manager";
import { requireControl } from "../../control/control.ts";
import { empty, json, listOf } from "../../http/exchange.ts";
import { writeExplanation } from "../../objects/explanation.ts";
import type { Router } from "../../server/router.ts";
import { readDeployRequest } from "./request.ts";
import { writeRevision, writeStack, writeStackPlan } from "./responses.ts";

/** Stacks with revisions. Not part of Docker's API. */
export function addStackHandlers(router: Router): void {
  router.serve(endpoints.listStacks, "read", async ({ ports }) =>
    listOf(await requireControl(ports).listStacks(), writeStack),
  );
  router.serve(endpoints.inspectStack, "read", async ({ ports, params }) =>
    json(writeStack(await requireControl(ports).getStack(params.id))),
  );
  router.serve(endpoints.listRevisions, "read", async ({ ports, params }) =>
    listOf(await requireControl(ports).listDeployments(params.id), writeRevision),
  );
  router.serve(endpoints.explainStack, "read", async ({ ports, params }) => {
    const explanation = await requireControl(ports).explainStack(params.id);
    return json(writeExplanation({ ...explanation, kind: "stack" }));
  });
  router.serve(endpoints.planStack, "deploy", async (exchange) => {
    const control = requireControl(exchange.ports);
    return json(writeStackPlan(await control.planStack(await readDeployRequest(exchange))));
  });
  router.serve(endpoints.deployStack, "deploy", async (exchange) => {
    const control = requireControl(exchange.ports);
    return json(writeRevision(await control.deployStack(await readDeployRequest(exchange))));
  });
  router.serve(endpoints.removeStack, "deploy", async ({ ports, params }) => {
    await requireControl(ports).removeStack({ name: params.id });
    return empty();
  });
}

/** Explains a service that a stack has, but that does not exist. */
export async function explainUncreated(
  control: ControlApi,
  name: string,
): Promise<ExplanationJson | undefined> {
  if ((await control.findIds({ kind: "service", text: name })).length > 0) return undefined;
  for (const stack of await control.listStacks()) {
    const status = stack.services.find((service) => service.name === name);
    if (status === undefined) continue;
    const summary = `It does not exist. In stack ${stack.name}, it is ${status.state}: ${status.message}.`;
    const { findings } = await control.explainStack(stack.name);
    return writeExplanation({ kind: "service", id: "", name, summary, findings });
  }
  return undefined;
}
