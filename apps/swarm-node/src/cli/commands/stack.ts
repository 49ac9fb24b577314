import { type Command, InvalidArgumentError } from "commander";
import type { Client, RevisionJson } from "@waggle/client";
import { isNotFound, STACK_LABEL } from "@waggle/client/internal";
import type { RollbackFlags } from "../../deploy/run.ts";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { ago, byName } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { renderHistory, stateOf } from "../../io/revisions.ts";
import type { CliCommand } from "../context.ts";
import { removeEach } from "../objects.ts";
import {
  addProjectOptions,
  givenStack,
  isNamedByEnvFile,
  isProjectChosen,
  requireStack,
  resolveStackName,
  withStackArgument,
} from "../project.ts";
import { requireServices } from "../project-services.ts";
import { confirmVolumeRemoval, YES_OPTION_HELP } from "./confirm-deletion.ts";
import { withApplyOptions } from "./deploy.ts";
import { describeKeptVariables } from "./env.ts";
import type { LogOptions } from "./log-output.ts";
import { printStackLogs } from "./logs.ts";
import { withLogOptions } from "./service-logs.ts";
import { printTasks } from "./task-table.ts";
import { addStackConfigCommand } from "./stack-config.ts";
import { removeStack } from "./stack-removal.ts";
import { removeStackWithVolumes, listStackVolumes } from "./volume-tasks.ts";

/** The optional stack name argument. */
type Name = string | undefined;

/** `stack ls | ps | logs | history | rollback | rm | config` */
export function addStackCommands(program: CliCommand, io: CliIo): void {
  const stack = program.subcommand("stack", "list, roll back and remove deployed projects");
  addProjectOptions(
    stack.listCommand("list stacks, including those created by `docker stack deploy`"),
  ).printAction(renderStacks, async (client, _options, command: Command) => {
    const only = isProjectChosen(command) ? await requireStack(command, io) : undefined;
    return (await listStacks(client)).filter(({ Name }) => (only ?? Name) === Name);
  });
  withStackArgument(stack.subcommand("ps", "list the tasks of a stack, including stopped ones"))
    .tableOption()
    .formatOption()
    .clientAction(async (client, given: Name, options: FormatOptions, command: Command) => {
      const services = await requireServices(client, await resolveStackName(command, given, io));
      await printTasks(client, { service: services.map(({ ID }) => ID) }, options, io);
    });
  withStackArgument(withLogOptions(stack.command("logs")))
    .description("show the logs of all services in a stack")
    .clientAction(async (client, given: Name, options: LogOptions, command: Command) => {
      await printStackLogs(
        client,
        { stack: await resolveStackName(command, given, io) },
        () => options,
        io,
      );
    });
  withStackArgument(stack.subcommand("history", "list the revisions of a stack"))
    .tableOption()
    .printAction(renderHistory, async (client, given: Name, _options, command: Command) =>
      client.stacks.history(await resolveStackName(command, given, io)),
    );
  addRollbackCommand(stack, io);
  addRemoveCommand(stack, io);
  addStackConfigCommand(stack, io);
}

function addRollbackCommand(stack: CliCommand, io: CliIo): void {
  const rollback = withStackArgument(withApplyOptions(stack.command("rollback")))
    .description(
      "roll back to an earlier revision. Volume data is unchanged unless you add --with-data",
    )
    .flag(
      "--with-data",
      "also restore the volumes to the latest recovery point of that revision; later writes are set aside",
    )
    .listOption(
      "--point <id>",
      "with --with-data: use this recovery point instead, by ID or name from `volume history` (repeatable)",
    )
    .argument(
      "[revision]",
      "revision number (default: the last successful one before the current one)",
      readRevision,
    );
  rollback.clientAction(
    async (client, given: Name, number: number | undefined, flags: RollbackFlags) => {
      const { requireConsent, runRollback } = await import("../../deploy/run.ts");
      requireConsent(flags, io);
      // A single number is a revision, unless a stack has this name.
      const isRevision =
        number === undefined &&
        /^\d+$/.test(given ?? "") &&
        !(await client.stacks.list()).some(({ Name }) => Name === given);
      const revision = isRevision ? readRevision(given ?? "") : number;
      const name = await resolveStackName(rollback, isRevision ? undefined : given, io);
      await runRollback(client, name, { ...flags, revision }, io);
    },
  );
}

function addRemoveCommand(stack: CliCommand, io: CliIo): void {
  const rm = stack
    .removeCommand("remove the services, networks, secrets and configs of stacks")
    .argument("[stack...]", "stack names (default: the value of -p)")
    .flag(
      "-v, --volumes",
      "also delete the volumes that the stack created, on all nodes (default: keep them)",
    )
    .flag("--if-exists", "do not fail if a stack does not exist")
    .flag("-y, --yes", YES_OPTION_HELP);
  addProjectOptions(rm).clientAction(
    async (client, given: string[], { volumes, ifExists, yes }: RemoveOptions) => {
      const stacks = await Promise.all(given.map((name) => resolveStackName(rm, name, io)));
      const implied = given.length === 0 ? await requireStack(rm, io) : undefined;
      if (implied !== undefined) stacks.push(implied);
      // The command deletes only the volumes that the prompt listed.
      const volumesByStack = new Map<string, string[]>();
      for (const name of volumes ? stacks : []) {
        volumesByStack.set(name, await listStackVolumes(client, name));
      }
      const question = `Remove ${stacks.length === 1 ? "the stack" : "the stacks"} ${stacks.join(", ")}, and delete this data?`;
      const hasAsked =
        volumes &&
        (await confirmVolumeRemoval(
          { client, io, yes },
          [...volumesByStack.values()].flat(),
          question,
        ));
      if (implied !== undefined && !hasAsked) {
        await confirmImpliedStack(rm, { name: implied, yes }, io);
      }
      await removeEach(stacks, io, async (name) => {
        const names = volumesByStack.get(name);
        const removal = names
          ? removeStackWithVolumes(client, { stack: name, names }, io)
          : removeStack(client, name, io);
        await removal.catch((error: unknown) => {
          if (!ifExists || !isNotFound(error)) throw error;
          io.err(`There is no stack ${name}, so nothing was removed.\n`);
        });
        io.err(await describeKeptVariables(client, name));
      });
    },
  );
}

interface RemoveOptions {
  readonly volumes: boolean;
  readonly ifExists: boolean;
  readonly yes: boolean;
}

/**
 * Confirms a stack that was selected implicitly. An environment file without a project name selects
 * the folder's own stack, which is often production.
 */
async function confirmImpliedStack(
  command: Command,
  { name, yes }: { readonly name: string; readonly yes: boolean },
  io: CliIo,
): Promise<void> {
  if (givenStack(command) !== undefined || (await isNamedByEnvFile(command, name, io))) return;
  // A script must name the stack, also with `--yes`.
  if (io.confirm !== undefined && (yes || (await io.confirm(`Remove the stack ${name}?`)))) return;
  throw new InvalidArgumentError(
    `nothing was removed. To remove the stack ${name}, name it: swarm-node stack rm ${name}`,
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
  readonly CreatedAt?: string | undefined;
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
  for (const { Name, Revision, Services: all, Removing, CreatedAt } of stacks) {
    const Ready = all.filter(({ State, FailedRun }) => State === "ready" && !FailedRun).length;
    const FailedJobs = all.filter(({ FailedRun }) => FailedRun).map((job) => job.Name);
    rows.set(Name, {
      Name,
      Services: all.length,
      Ready,
      Revision,
      FailedJobs,
      Removing,
      CreatedAt,
    });
  }
  return [...rows.values()].sort(byName);
}

function renderStacks(stacks: readonly StackRow[], options?: TableOptions): string {
  const rows = stacks.map(
    ({ Name, Services, Ready, Revision: revision, FailedJobs = [], Removing, CreatedAt }) =>
      revision === undefined
        ? [Name, String(Services), "", "from docker stack deploy", "", ""]
        : [
            Name,
            `${Ready}/${Services} ready`,
            String(revision.Number),
            Removing === true ? "being removed" : stateOf(revision) + failedJobsText(FailedJobs),
            CreatedAt === undefined ? "" : ago(CreatedAt),
            ago(revision.CreatedAt),
          ],
  );
  return renderTable(
    ["NAME", "SERVICES", "REVISION", "STATE", "CREATED", "DEPLOYED"],
    rows,
    options,
  );
}

function failedJobsText(names: readonly string[]): string {
  if (names.length === 0) return "";
  return names.length === 1 ? `; job ${names[0]} failed` : `; ${names.length} jobs failed`;
}
