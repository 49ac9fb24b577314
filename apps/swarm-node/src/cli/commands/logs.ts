import { type Command, InvalidArgumentError, Option } from "commander";
import { type FoundLineJson, type Client, isClientError, type ServiceJson } from "@waggle/client";
import { isNotFound, listStackServices, STACK_LABEL } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import { shortId } from "../../io/output.ts";
import { isForTerminal } from "../../io/table.ts";
import { readTime } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { isWanted, readIndex, selectServices, SERVICE_NAME } from "../project-services.ts";
import { isProjectChosen, requireStack } from "../project.ts";
import { printAllLogs } from "./all-logs.ts";
import { isSearch, printRemoved, printSearch, pruneLogs } from "./retained-logs.ts";
import type { LogOptions } from "./log-output.ts";
import { withLogOptions } from "./service-logs.ts";
import { isGlobal } from "./service-mode.ts";

interface ComposeLogOptions extends LogOptions {
  readonly index?: number;
  readonly logPrefix: boolean;
  readonly prune?: boolean;
  readonly node?: string;
}

/** `logs` */
export function addProjectLogsCommand(program: CliCommand, io: CliIo): void {
  withLogOptions(program.subcommand("logs", "show the logs of the project's services"))
    .argument("[service...]", `${SERVICE_NAME} (default: all)`)
    .addOption(
      new Option("--until <time>", "show logs up to this time")
        .argParser(readTime)
        .conflicts("follow"),
    )
    .option("--index <number>", "only the current task of this replica", readIndex)
    .option("--no-log-prefix", "same as --raw")
    .option("--no-color", "remove colours from the logs in a terminal")
    .addOption(
      new Option("--prune", "delete the retained logs of removed tasks, for all stacks").conflicts([
        "follow",
        "tail",
        "since",
        "until",
        "grep",
        "index",
      ]),
    )
    .option("--node <node>", "with --prune: only on this node")
    .clientAction(async (client, names: string[], options: ComposeLogOptions, command: Command) => {
      if (options.prune === true) {
        if (names.length === 0 && !isProjectChosen(command)) return pruneLogs(client, options, io);
        throw new InvalidArgumentError(
          "--prune deletes the retained logs of all stacks, so it takes no service or project. Nothing changed.",
        );
      }
      if (options.node !== undefined) throw new InvalidArgumentError("--node needs --prune.");
      return printProjectLogs(client, { names, command }, options, io);
    });
}

async function printProjectLogs(
  client: Client,
  { names, command }: { readonly names: readonly string[]; readonly command: Command },
  options: ComposeLogOptions,
  io: CliIo,
): Promise<void> {
  const { index, until = Infinity, logPrefix, raw } = options;
  const warnings = new Set<string>();
  const shown = (services: readonly ServiceJson[]): LogOptions => ({
    ...options,
    warnings,
    raw: raw === true || !logPrefix,
    ...(services.length > 0 && { prefixOf: createPrefixes(services, options, io) }),
    includes: ({ time }) => Date.parse(time) / 1_000 <= Number(until),
  });
  if (index !== undefined) {
    const services = await selectServices(client, names, command, io);
    const filters = { service: services.map(({ ID }) => ID) };
    const list = async () =>
      (await client.tasks.list({ filters })).filter(
        (task) => task.Slot === index && isWanted(task),
      );
    const sources = await list();
    if (sources.length === 0) throw new Error(`there is no replica with the number ${index}.`);
    return printAllLogs(client, { sources, list }, shown(services), io);
  }
  if (names.length === 0) {
    return printStackLogs(client, { stack: await requireStack(command, io) }, shown, io);
  }

  const sources: ServiceJson[] = [];
  for (const name of new Set(names)) {
    try {
      sources.push(...(await selectServices(client, [name], command, io)));
    } catch (error) {
      if (isClientError(error) && !isNotFound(error)) throw error;
      if (await printRemoved(client, { name, command }, shown([]), io)) continue;
      if (names.length > 1 || isProjectChosen(command)) throw error;
      return printStackLogs(client, { stack: name, notFound: error as Error }, shown, io);
    }
  }
  const name = sources.map(({ Spec }) => Spec.Name);
  const list = async () =>
    (await client.services.list({ filters: { name } })).filter(({ Spec }) =>
      name.includes(Spec.Name),
    );
  await printAllLogs(client, { sources, list }, shown(sources), io);
}

/**
 * Prints a stack's logs. `notFound` replaces the error for an unknown stack, if the name may mean
 * something else.
 */
export async function printStackLogs(
  client: Client,
  { stack, notFound }: { readonly stack: string; readonly notFound?: Error },
  optionsFor: (services: readonly ServiceJson[]) => LogOptions,
  io: CliIo,
): Promise<void> {
  const list = () => listStackServices(client, stack);
  const sources = await list();
  const options = optionsFor(sources);
  if (sources.length === 0 || isSearch(options)) {
    const hasPrinted = await printSearch(client, { stack }, options, io);
    if (sources.length === 0 && !hasPrinted) {
      throw (
        notFound ??
        new Error(
          `no service belongs to a stack ${stack}, and no retained logs of it were found. \`swarm-node stack ls\` lists the stacks.`,
        )
      );
    }
    return;
  }
  await printAllLogs(client, { sources, list }, options, io);
}

/**
 * Creates line prefixes such as `web.1`, padded to one width. Services of several stacks keep their
 * full names. A terminal and `--grep` also get the id of the task. Scripts rely on the prefix, so
 * in a pipe a note on standard error marks each further task of a replica.
 */
function createPrefixes(
  services: readonly ServiceJson[],
  options: LogOptions,
  io: CliIo,
): (line: FoundLineJson) => string {
  const [stack, ...others] = new Set(services.map(({ Spec }) => Spec.Labels[STACK_LABEL]));
  const start = stack === undefined || others.length > 0 ? "" : `${stack}_`;
  const shortOf = (name: string): string =>
    name.startsWith(start) ? name.slice(start.length) : name;
  const global = services.filter(({ Spec }) => isGlobal(Spec.Mode)).map(({ Spec }) => Spec.Name);
  const width = Math.max(...services.map(({ Spec }) => `${shortOf(Spec.Name)}.1`.length));
  const showsTask = options.grep !== undefined || isForTerminal(options);
  const lastTasks = new Map<string, string>();
  return ({ service, replica, node, taskId }) => {
    const suffix = global.includes(service) ? node : replica;
    const name = suffix === undefined ? shortOf(service) : `${shortOf(service)}.${suffix}`;
    if (showsTask) return `${name.padEnd(width)} ${shortId(taskId)}`;
    if ((lastTasks.get(name) ?? taskId) !== taskId) {
      io.err(`${name} continues with task ${shortId(taskId)} on ${node}\n`);
    }
    lastTasks.set(name, taskId);
    return name.padEnd(width);
  };
}
