import { type Command, InvalidArgumentError } from "commander";
import type { Client, PlanJson, PlanRequestJson, ServiceSpecJson } from "@waggle/client";
import { type CliIo, print } from "../../io/cli-io.ts";
import { renderFindings } from "../../io/describe.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { readJson } from "../../io/read-file.ts";
import { PLAN_ROWS_MAX } from "../../limits.ts";
import type { CliCommand } from "../context.ts";
import { NODE_NAME, OBJECT_NAME, resolveSelf } from "../objects.ts";
import {
  changedSpec,
  newSpec,
  withCreateOptions,
  withUpdateOptions,
} from "../service-options/options.ts";
import { scaleTarget } from "./service.ts";

type Request = (
  client: Client,
  args: readonly string[],
  command: Command,
) => PlanRequestJson | Promise<PlanRequestJson>;

/** `plan create | update | spec | scale | rollback | restart | drain` */
export function addPlanCommands(program: CliCommand, io: CliIo): void {
  const plan = program
    .subcommand("plan", "preview a change without applying it (managers only)")
    .enablePositionalOptions();
  const add = (name: string, description: string, requestOf: Request): Command =>
    plan
      .subcommand(name, description)
      .tableOption()
      .formatOption()
      .clientAction(async (client, ...rest: unknown[]) => {
        const command = rest.at(-1) as Command;
        const request = await requestOf(client, command.processedArgs as string[], command);
        print(await client.plan(request), renderPlan, command.opts(), io);
      });
  withCreateOptions(
    add(
      "create",
      "preview `service create`, with the same options",
      async (client, _args, command) => ({
        Action: "create",
        Spec: await newSpec(command, { client, io }),
      }),
    ),
  );
  withUpdateOptions(
    add(
      "update",
      "preview `service update`, with the same options",
      async (client, [name = ""], command) => {
        const { ID, Spec } = await client.services.inspect(name);
        const changed = await changedSpec(Spec, command, { client, io });
        return { Action: "update", Service: ID, Spec: changed };
      },
    ),
  );
  add("spec", "preview a new or changed service with any of Docker's settings", async (_, args) => {
    const [file = "", name] = args;
    const Spec = await readSpec(file, io);
    return name === undefined
      ? { Action: "create", Spec }
      : { Action: "update", Service: name, Spec };
  })
    .argument(
      "<file>",
      "an Engine API ServiceSpec as JSON, or the output of `service inspect`; - for standard input",
    )
    .argument("[service]", "the service to update (default: create one)");
  add("scale", "preview `service scale`", (_, [target = ""]) => {
    const { name, replicas } = scaleTarget(target);
    return { Action: "scale", Service: name, Replicas: replicas };
  }).argument("<service=replicas>", "service and replica count, such as web=5");
  for (const [Action, description] of [
    ["rollback", "preview `service rollback`"],
    ["restart", "preview `service update --force`, which replaces all tasks"],
  ] as const) {
    const requestOf: Request = (_, [Service = ""]) => ({ Action, Service });
    add(Action, description, requestOf).argument("<service>", OBJECT_NAME);
  }
  add("drain", "preview `node update --availability drain`", async (client, [name = ""]) => ({
    Action: "drain",
    Node: await resolveSelf(client, name),
  })).argument("<node>", NODE_NAME);
}

/**
 * Reads a service spec. Also accepts a service, or a list with one, as `service inspect` prints it.
 * The node checks the fields.
 */
async function readSpec(file: string, io: CliIo): Promise<ServiceSpecJson> {
  const [json, ...more] = [await readJson(file, io)].flat();
  if (typeof json !== "object" || json === null || more.length > 0) {
    throw new InvalidArgumentError(`${file} must contain one service, as a JSON object.`);
  }
  return ("Spec" in json ? json.Spec : json) as ServiceSpecJson;
}

function renderPlan(plan: PlanJson, options?: TableOptions): string {
  const rows: string[][] = [];
  for (const list of ["Stop", "Start", "Pending"] as const) {
    const effect = list.toLowerCase();
    for (const task of plan[list].slice(0, PLAN_ROWS_MAX)) {
      rows.push([effect, task.Name, task.Node?.Hostname ?? "", task.Reason ?? ""]);
    }
    const more = plan.Counts[list] - PLAN_ROWS_MAX;
    if (more > 0) rows.push([effect, `and ${more} more`, "", ""]);
  }
  const table =
    rows.length === 0
      ? ""
      : `\n${renderTable(["EFFECT", "TASK", "NODE", "REASON"], rows, options)}`;
  const notes = [...plan.Notes, "Nothing was changed."].join("\n");
  return `${plan.Summary}\n${table}${renderFindings(plan.Problems)}\n${notes}\n`;
}
