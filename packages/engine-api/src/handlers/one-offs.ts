import type { OneOffCreatedJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { OneOffCommand } from "@waggle/swarm-manager";
import { isOneOff } from "@waggle/swarm-state/internal";
import { authorizeTaskAccess } from "../control/audit.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError } from "../errors.ts";
import { attachClient } from "../exec/attach.ts";
import { readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { empty, json } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { flag, nullable, text, texts } from "../json/values.ts";
import { STACK_BODY_BYTES_MAX, STACK_JSON_VALUES_MAX } from "../limits.ts";
import { consoleSize } from "../objects/exec.ts";
import type { Router } from "../server/router.ts";
import { readStackSpec, stackSpec, type UnparsedStackSpec } from "./stacks/request.ts";

type Request = OneOffCommand & {
  readonly service: string;
  readonly stack?: UnparsedStackSpec | undefined;
};

const createRequest = record<Request>("OneOffConfig", {
  fields: {
    service: field("Service", text),
    stack: field("Stack", nullable(stackSpec)),
    entrypoint: field("Entrypoint", nullable(texts)),
    args: field("Cmd", texts),
    env: field("Env", texts),
    user: field("User", text),
    dir: field("WorkingDir", text),
    stdin: field("AttachStdin", flag),
    tty: field("Tty", flag),
    size: field("ConsoleSize", consoleSize),
  },
  // Reject unknown fields: a misspelt `Cmd` would otherwise run the service's own command.
  isStrict: true,
});

/** One-off commands. Not part of Docker's API. */
export function addOneOffHandlers(router: Router): void {
  router.serve(endpoints.createOneOff, "deploy", create);
  router.serve(endpoints.renewOneOff, "deploy", async ({ ports, params }) => {
    await requireControl(ports).renewOneOff({ id: params.id });
    return empty();
  });
  router.serve(endpoints.removeOneOff, "deploy", async ({ ports, params }) => {
    await requireControl(ports).removeOneOff({ id: params.id });
    return empty();
  });
  router.serve(endpoints.attachToTask, "deploy", async (exchange) => {
    const task = await requireControl(exchange.ports).getTask(exchange.params.id);
    await authorizeTaskAccess(exchange, "exec", task);
    if (isOneOff(task.service)) return attachClient(exchange, task);
    throw new EngineApiError(400, `task ${task.id} is not a one-off command`);
  });
}

async function create({
  ports,
  request,
}: ExchangeFor<"createOneOff">): Promise<ReplyFor<"createOneOff">> {
  const control = requireControl(ports);
  const limits = { bytes: STACK_BODY_BYTES_MAX, values: STACK_JSON_VALUES_MAX };
  const { service, stack, ...command } = createRequest.read(await readJson(request, limits), "");
  const given = stack && { name: stack.name, spec: await readStackSpec(stack) };
  const { id, spec } = await control.createOneOff({ service, command, stack: given });
  return json({ ID: id, Name: spec.name } satisfies OneOffCreatedJson, 201);
}
