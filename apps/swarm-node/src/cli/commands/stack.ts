import { type Command, InvalidArgumentError, Option } from "commander";
import type { Client, ServiceJson } from "@waggle/client";
import { servicesOfStack } from "@waggle/client/internal";
import type { ApplyFlags } from "../../deploy/run.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { formatOption, type FormatOptions, print, renderLines } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { removeEach } from "../objects.ts";
import { addProjectOptions, type ProjectOptions, readProject } from "../project.ts";
import { withApplyOptions } from "./deploy.ts";
import { type LogOptions, printLogs, withLogOptions } from "./service-logs.ts";
import { listStacks, renderHistory, renderStacks } from "./stack-tables.ts";
import { printTasks } from "./task-table.ts";
import { removeStackWithVolumes } from "./volume-removal.ts";

const STACK = ["[stack]", "its name (default: the Compose project of this folder)"] as const;

/** `stack ls | ps | logs | history | rollback | rm | config` */
export function addStackCommands(program: CliCommand, io: CliIo): void {
  const stack = program
    .command("stack")
    .description("manage the applications that Compose files describe");
  const nameOf = async (given: string | undefined): Promise<string> =>
    given ?? (await readProject({}, io)).model.name;
  stack
    .command("ls")
    .alias("list")
    .description("list stacks, also those of `docker stack deploy`")
    .addOption(formatOption())
    .clientAction(async (client, options: FormatOptions) => {
      print(await listStacks(client), renderStacks, options, io);
    });
  stack
    .command("ps")
    .description("list the tasks of a stack, including ended ones")
    .argument(...STACK)
    .addOption(formatOption())
    .clientAction(async (client, given: string | undefined, options: FormatOptions) => {
      const services = await requireServices(client, await nameOf(given));
      await printTasks(client, { service: services.map(({ ID }) => ID) }, options, io);
    });
  withLogOptions(stack.command("logs"))
    .description("print the output of all services of a stack")
    .argument(...STACK)
    .clientAction(async (client, given: string | undefined, options: LogOptions) => {
      const services = await requireServices(client, await nameOf(given));
      const reads = services.map(({ ID }) => printLogs(client, ID, options, io));
      // One service without logs does not hide the others.
      await Promise.allSettled(reads);
      await Promise.all(reads);
    });
  stack
    .command("history")
    .description("list the revisions of a stack")
    .argument(...STACK)
    .addOption(formatOption())
    .clientAction(async (client, given: string | undefined, options: FormatOptions) => {
      print(await client.stacks.history(await nameOf(given)), renderHistory, options, io);
    });
  withApplyOptions(stack.command("rollback"))
    .description("return to an earlier revision. Data in volumes stay as they are")
    .argument(...STACK)
    .argument("[revision]", "its number (default: the last good one before this)", readRevision)
    .clientAction(
      async (client, given: string | undefined, to: number | undefined, flags: ApplyFlags) => {
        const { requireConsent, runRollback } = await import("../../deploy/run.ts");
        requireConsent(flags, io);
        await runRollback(client, await nameOf(given), { ...flags, revision: to }, io);
      },
    );
  stack
    .command("rm")
    .alias("remove")
    .description("remove the services, networks, secrets and configs of stacks")
    .argument("<stack...>", "its name")
    .option(
      "--volumes",
      "also delete the volumes that it has created, on all nodes (default: they stay)",
    )
    .clientAction((client, names: string[], { volumes }: { readonly volumes?: boolean }) =>
      removeEach(names, io, (name) =>
        volumes === true ? removeStackWithVolumes(client, name, io) : client.stacks.remove(name),
      ),
    );
  addStackConfigCommand(stack, io);
}

interface ConfigOptions extends ProjectOptions {
  readonly format: "yaml" | "json";
}

/** `stack config` */
function addStackConfigCommand(stack: Command, io: CliIo): void {
  addProjectOptions(stack.command("config"))
    .description(
      "print the Compose project of this folder with its files merged and its variables replaced; needs no node",
    )
    .addOption(
      new Option("--format <format>", "output format").choices(["yaml", "json"]).default("yaml"),
    )
    .action(async (options: ConfigOptions) => {
      const { model, notices } = await readProject(options, io);
      const { formatNotice, printModel } = await import("@waggle/compose");
      io.err(renderLines(notices.map(formatNotice)));
      io.out(printModel(model, options.format));
    });
}

async function requireServices(client: Client, name: string): Promise<ServiceJson[]> {
  const services = await servicesOfStack(client, name);
  if (services.length > 0) return services;
  throw new Error(
    `no service belongs to a stack ${name}. \`swarm-node stack ls\` lists the stacks.`,
  );
}

function readRevision(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("`swarm-node stack history` lists the numbers of the revisions.");
}
