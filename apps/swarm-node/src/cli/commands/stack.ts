import { type Command, InvalidArgumentError } from "commander";
import type { Client, RevisionJson, ServiceJson } from "@waggle/client";
import { servicesOfStack, STACK_LABEL } from "@waggle/client/internal";
import type { ApplyFlags } from "../../deploy/run.ts";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { ago, byName, renderLines } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { renderHistory, stateOf } from "../../io/revisions.ts";
import type { CliCommand } from "../context.ts";
import { removeEach } from "../objects.ts";
import { addReadingOptions, readProject, stackOf, withStackArgument } from "../project.ts";
import { withApplyOptions } from "./deploy.ts";
import { type LogOptions, printLogs, withLogOptions } from "./service-logs.ts";
import { printTasks } from "./task-table.ts";
import { removeStack } from "./stack-removal.ts";
import { removeStackWithVolumes } from "./volume-tasks.ts";

/** The argument that names a stack is optional. */
type Name = string | undefined;

/** `stack ls | ps | logs | history | rollback | rm | config` */
export function addStackCommands(program: CliCommand, io: CliIo): void {
  const stack = program.subcommand("stack", "manage the applications that Compose files describe");
  stack
    .listCommand("list stacks, also those of `docker stack deploy`")
    .printAction(renderStacks, listStacks);
  withStackArgument(stack.subcommand("ps", "list the tasks of a stack, including ended ones"))
    .tableOption()
    .formatOption()
    .clientAction(async (client, given: Name, options: FormatOptions, command: Command) => {
      const services = await requireServices(client, await stackOf(command, given, io));
      await printTasks(client, { service: services.map(({ ID }) => ID) }, options, io);
    });
  withStackArgument(withLogOptions(stack.command("logs")))
    .description("print the output of all services of a stack")
    .clientAction(async (client, given: Name, options: LogOptions, command: Command) => {
      const services = await requireServices(client, await stackOf(command, given, io));
      const reads = services.map(({ ID }) => printLogs(client, ID, options, io));
      // One service without logs does not hide the others.
      await Promise.allSettled(reads);
      await Promise.all(reads);
    });
  withStackArgument(stack.subcommand("history", "list the revisions of a stack"))
    .tableOption()
    .printAction(renderHistory, async (client, given: Name, _options, command: Command) =>
      client.stacks.history(await stackOf(command, given, io)),
    );
  withStackArgument(withApplyOptions(stack.command("rollback")))
    .description("return to an earlier revision. Data in volumes stay as they are")
    .argument("[revision]", "its number (default: the last good one before this)", readRevision)
    .clientAction(
      async (
        client,
        given: Name,
        revision: number | undefined,
        flags: ApplyFlags,
        command: Command,
      ) => {
        const { requireConsent, runRollback } = await import("../../deploy/run.ts");
        requireConsent(flags, io);
        await runRollback(client, await stackOf(command, given, io), { ...flags, revision }, io);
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
        volumes === true ? removeStackWithVolumes(client, name, io) : removeStack(client, name, io),
      ),
    );
  addStackConfigCommand(stack, io);
}

interface ConfigOptions {
  readonly format: "yaml" | "json";
}

/** `stack config` */
function addStackConfigCommand(stack: CliCommand, io: CliIo): void {
  addReadingOptions(stack.command("config"))
    .description(
      "print the Compose project of this folder with its files merged and its variables replaced; needs no node",
    )
    .choiceOption("--format <format>", "output format", ["yaml", "json"], "yaml")
    .action(async (options: ConfigOptions, command: Command) => {
      const { model, notices } = await readProject(command, io);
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

/** A row of `stack ls`. */
interface StackRow {
  readonly Name: string;
  readonly Services: number;
  /** Absent for a stack of `docker stack deploy`, as is `Ready`. */
  readonly Revision?: RevisionJson;
  readonly Ready?: number;
  /** The scheduled jobs whose last run did not succeed. They are not ready. */
  readonly FailedJobs?: readonly string[];
  readonly Removing?: boolean | undefined;
}

/** All stacks, also those that are only a label of services. */
async function listStacks(client: Client): Promise<StackRow[]> {
  const [stacks, services] = await Promise.all([
    client.stacks.list(),
    client.services.list({ filters: { label: STACK_LABEL } }),
  ]);
  const rows = new Map<string, StackRow>();
  for (const { Spec: spec } of services) {
    const name = spec.Labels[STACK_LABEL] ?? "";
    rows.set(name, { Name: name, Services: (rows.get(name)?.Services ?? 0) + 1 });
  }
  for (const { Name, Revision, Services: all, Removing } of stacks) {
    const Ready = all.filter(({ State, FailedRun }) => State === "ready" && !FailedRun).length;
    const FailedJobs = all.filter(({ FailedRun }) => FailedRun).map((job) => job.Name);
    rows.set(Name, { Name, Services: all.length, Ready, Revision, FailedJobs, Removing });
  }
  return [...rows.values()].sort(byName);
}

function renderStacks(stacks: readonly StackRow[], options?: TableOptions): string {
  const rows = stacks.map(
    ({ Name, Services, Ready, Revision: revision, FailedJobs = [], Removing }) =>
      revision === undefined
        ? [Name, String(Services), "", "from docker stack deploy", ""]
        : [
            Name,
            `${Ready}/${Services} ready`,
            String(revision.Number),
            Removing === true ? "being removed" : stateOf(revision) + failedJobsText(FailedJobs),
            ago(revision.CreatedAt),
          ],
  );
  return renderTable(["NAME", "SERVICES", "REVISION", "STATE", "CREATED"], rows, options);
}

function failedJobsText(names: readonly string[]): string {
  if (names.length === 0) return "";
  return names.length === 1 ? `; job ${names[0]} failed` : `; ${names.length} jobs failed`;
}
