import { readFile } from "node:fs/promises";
import { type Command, InvalidArgumentError } from "commander";
import * as z from "zod";
import { messageOf } from "../../errors.ts";
import { type CliIo, type GlobalOptions, withClient } from "../context.ts";
import type { EngineClient } from "../engine-client.ts";
import { findService, NODE_NAME, resolveSelf, SERVICE_NAME } from "../objects.ts";
import { type Format, formatOption } from "../output.ts";
import { scaleTarget, withCreateFlags, withUpdateFlags } from "./service.ts";
import { changedSpec, newSpec, type ServiceFlags } from "./service-spec.ts";

type PlanOptions = GlobalOptions & ServiceFlags & { readonly format: Format };

/** `plan create | update | spec | scale | rollback | restart | drain` */
export function addPlanCommands(program: Command, io: CliIo): void {
  const plan = program
    .command("plan")
    .description("show what a change would do, without making it (only on managers)")
    .enablePositionalOptions();
  const add = (name: string, description: string): Command =>
    plan.command(name).description(description).addOption(formatOption());
  const print = async (
    command: Command,
    requestOf: (options: PlanOptions, client: EngineClient) => object | Promise<object>,
  ): Promise<void> => {
    const options = command.optsWithGlobals<PlanOptions>();
    const { printPlan } = await import("../../explain/print-plan.ts");
    await withClient(options, io, async (client) =>
      printPlan(client, await requestOf(options, client), options.format, io),
    );
  };
  withCreateFlags(add("create", "plan `service create`, with the same options"), io).action(
    (image: string, args: string[], _options: unknown, command: Command) =>
      print(command, (options) => ({ Action: "create", Spec: newSpec(image, args, options) })),
  );
  withUpdateFlags(add("update", "plan `service update`, with the same options"), io).action(
    (name: string, _options: unknown, command: Command) =>
      print(command, async (options, client) => {
        const found = await findService(client, name);
        return { Action: "update", Service: found.ID, Spec: changedSpec(found.Spec, options) };
      }),
  );
  add("spec", "plan a new or changed service with any of Docker's settings")
    .argument(
      "<file>",
      "a ServiceSpec of the Engine API as JSON, or the output of `service inspect`",
    )
    .argument("[service]", "the service to update (default: create one)")
    .action((file: string, name: string | undefined, _options: unknown, command: Command) =>
      print(command, async () => ({
        ...(name === undefined ? { Action: "create" } : { Action: "update", Service: name }),
        Spec: await readSpec(file),
      })),
    );
  add("scale", "plan a change of the number of tasks")
    .argument("<service=replicas>", "such as web=5")
    .action((target: string, _options: unknown, command: Command) => {
      const { name, replicas } = scaleTarget(target);
      return print(command, () => ({ Action: "scale", Service: name, Replicas: replicas }));
    });
  for (const [action, description] of [
    ["rollback", "plan `service rollback`"],
    ["restart", "plan `service update --force`, which replaces all tasks"],
  ] as const) {
    add(action, description)
      .argument("<service>", SERVICE_NAME)
      .action((name: string, _options: unknown, command: Command) =>
        print(command, () => ({ Action: action, Service: name })),
      );
  }
  add("drain", "plan `node update --availability drain`")
    .argument("<node>", NODE_NAME)
    .action((name: string, _options: unknown, command: Command) =>
      print(command, async (_, client) => ({
        Action: "drain",
        Node: await resolveSelf(client, name),
      })),
    );
}

/** Also accepts what `service inspect` prints for one service. */
async function readSpec(file: string): Promise<unknown> {
  try {
    const content: unknown = JSON.parse(await readFile(file, "utf8"));
    return z.tuple([z.object({ Spec: z.unknown() })]).safeParse(content).data?.[0].Spec ?? content;
  } catch (error) {
    throw new InvalidArgumentError(`${file} cannot be read as JSON: ${messageOf(error)}`);
  }
}
