import type { ExplanationJson } from "@waggle/client";
import type { FullControlApi } from "@waggle/swarm-manager";
import type { HTTPMethod } from "find-my-way";
import type { Access } from "../../access/access.ts";
import { requireControl } from "../../control/control.ts";
import { empty, type Exchange, json, listOf, type Reply } from "../../http/exchange.ts";
import { writeExplanation } from "../../objects/explanation.ts";
import type { Router } from "../../server/router.ts";
import { readDeployRequest } from "./request.ts";
import { writeRevision, writeStack, writeStackPlan } from "./responses.ts";

type StackHandler = (control: FullControlApi, name: string, exchange: Exchange) => Promise<Reply>;

/** Stacks with revisions. Not part of Docker's API. */
export function addStackHandlers(router: Router): void {
  const on = (method: HTTPMethod, path: string, access: Access, handler: StackHandler): void =>
    router.on(method, path, access, (exchange) =>
      handler(requireControl(exchange.ports), exchange.params["id"] ?? "", exchange),
    );
  on("GET", "/stacks", "read", async (control) => listOf(await control.listStacks(), writeStack));
  on("GET", "/stacks/:id", "read", async (control, name) =>
    json(writeStack(await control.getStack(name))),
  );
  on("GET", "/stacks/:id/history", "read", async (control, name) =>
    listOf(await control.listDeployments(name), writeRevision),
  );
  on("GET", "/stacks/:id/explain", "read", async (control, name) =>
    json(writeExplanation({ ...(await control.explainStack(name)), kind: "stack" })),
  );
  on("POST", "/stacks/:id/plan", "deploy", async (control, _name, exchange) =>
    json(writeStackPlan(await control.planStack(await readDeployRequest(exchange)))),
  );
  on("POST", "/stacks/:id/deploy", "deploy", async (control, _name, exchange) =>
    json(writeRevision(await control.deployStack(await readDeployRequest(exchange)))),
  );
  on("DELETE", "/stacks/:id", "deploy", async (control, name) => {
    await control.removeStack({ name });
    return empty();
  });
}

/** Explains a service that a stack has, but that does not exist. */
export async function explainUncreated(
  control: FullControlApi,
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
