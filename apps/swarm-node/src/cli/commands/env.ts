// Variable values may be secret, so no message in this file quotes an argument that could be one.
import { type Command, InvalidArgumentError } from "commander";
import type { Client, VariableJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { ago, counted, renderLines } from "../../io/output.ts";
import { readKey } from "../../io/read-file.ts";
import { readSecret, recordSecret } from "../../io/secret-files.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import { addProjectOptions, givenStack, loadOptions, requireStack } from "../project.ts";
import { shouldPrompt, YES_OPTION_HELP } from "./confirm-deletion.ts";

/** What the commands that change variables work on. */
interface Target {
  readonly client: Client;
  readonly command: Command;
  readonly stack: string;
  readonly io: CliIo;
}

/** `env set | ls | rm | import` */
export function addEnvCommands(program: CliCommand, io: CliIo): void {
  const env = program.subcommand(
    "env",
    "manage the project's stored variables. They are kept in the swarm, so `deploy` needs no .env file",
  );
  const onStack =
    <T>(run: (target: Target, argument: T) => Promise<void>) =>
    async (client: Client, argument: T, _options: unknown, command: Command) =>
      run({ client, command, stack: await requireStack(command, io), io }, argument);
  env
    .subcommand("set", "store variables for future deployments")
    .argument("<variable...>", "NAME=value; a single NAME reads its value from standard input")
    .clientAction(
      onStack(async (target, words: string[]) => store(target, await readAssignments(words, io))),
    );
  const ls = env.listCommand("list the stored variables, without their values");
  ls.printAction(renderVariables, async ({ variables }) =>
    variables.list(await requireStack(ls, io)),
  );
  env
    .subcommand("rm", "remove stored variables")
    .aliases(["remove", "unset"])
    .argument("[variable...]", "variable names")
    .flag("--all", "remove all variables of the stack given with -p")
    .clientAction(onStack(remove));
  env
    .subcommand(
      "import",
      "import variables from a file such as .env; other stored variables are kept",
    )
    .argument("[file]", "file in Compose's .env format, or - for standard input", "-")
    .flag("-y, --yes", YES_OPTION_HELP)
    .clientAction(onStack(importFile));
  for (const command of [env, ...env.commands]) addProjectOptions(command);
}

/**
 * Describes the variables that remain after `stack rm`. Ignores errors, because the removal has
 * already succeeded.
 */
export async function describeKeptVariables({ variables }: Client, stack: string): Promise<string> {
  const { length } = await variables.list(stack).catch(() => []);
  if (length === 0) return "";
  return `${stack} keeps ${counted(length, "stored variable")}. To delete them all: swarm-node env rm --all -p ${stack}\n`;
}

function renderVariables(variables: readonly VariableJson[], options: TableOptions): string {
  const rows = variables.map(({ Name, Empty, UpdatedAt }) => [
    Name,
    Empty ? "(empty)" : "(hidden)",
    ago(UpdatedAt),
  ]);
  return renderTable(["NAME", "VALUE", "UPDATED"], rows, options);
}

async function readAssignments(words: readonly string[], io: CliIo): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  for (const [index, word] of words.entries()) {
    const at = word.indexOf("=");
    if (at >= 0) values.set(word.slice(0, at), word.slice(at + 1));
    else if (words.length === 1) values.set(word, await readValue(io));
    else {
      throw refusal(`argument ${index + 1} is not NAME=value`, "Put a value with spaces in quotes");
    }
  }
  return values;
}

/**
 * Reads a value from standard input. Strips the trailing newline of a single line, which `echo`
 * adds. Multi-line values keep theirs, because private keys need it.
 */
async function readValue(io: CliIo): Promise<string> {
  const text = process.stdin.isTTY ? await readKey(io, "Value") : await readSecret("-", io);
  const value = text.replace(/^(.*)\r?\n$/, "$1");
  if (value === "") throw refusal("the input is empty", "For an empty value, write NAME=");
  return value;
}

async function store(
  { client, stack, io }: Target,
  values: ReadonlyMap<string, string>,
): Promise<void> {
  await client.variables.update(stack, {
    Set: Array.from(values, ([Name, Value]) => ({ Name, Value })),
  });
  const names = Array.from(values, ([name, value]) => (value === "" ? `${name} (empty)` : name));
  io.out(`Stored for the next deployment of ${stack}: ${names.join(", ")}\n`);
}

async function remove(
  { client, command, stack, io }: Target,
  given: readonly string[],
): Promise<void> {
  const { all } = command.opts<{ all: boolean }>();
  const isClear = all ? given.length === 0 && givenStack(command) !== undefined : given.length > 0;
  if (!isClear) {
    throw refusal("it is not clear what to remove", "Give either names, or --all with -p STACK");
  }
  const stored = (await client.variables.list(stack)).map(({ Name }) => Name);
  const unknown = given.find((name) => !stored.includes(name))?.replace(/=.*/s, "=…");
  if (unknown !== undefined) {
    throw new Error(
      `${stack} has no stored variable ${unknown}. Nothing changed. See \`swarm-node env ls\`.`,
    );
  }
  const names = all ? stored : given;
  await client.variables.update(stack, { Remove: names });
  io.out(`Removed for the next deployment of ${stack}: ${names.join(", ") || "none"}\n`);
}

async function importFile(target: Target, file: string): Promise<void> {
  const { client, command, stack, io } = target;
  const example = "Name a file, as in `swarm-node env import .env`";
  if (file === "-" && process.stdin.isTTY) throw refusal("there is no input", example);
  const { formatNotice, loadVariables } = await import("@waggle/compose");
  const { valuesToImport } = await import("../../deploy/import-variables.ts");
  const storedEnv = await client.variables.values(stack);
  const options = { ...(await loadOptions(command, io)), name: stack, storedEnv };
  const read = await loadVariables(file, options);
  await recordSecret(file, io);
  io.err(renderLines(read.notices.map(formatNotice)));
  const values = await valuesToImport(read.values, options);
  if (values.size === 0) throw refusal("the input has no variables", example);
  // Refuse a file that names another stack. Otherwise `env import .env.staging` would overwrite the
  // production values.
  const named = values.get("COMPOSE_PROJECT_NAME");
  if (named && named !== stack && givenStack(command) === undefined) {
    throw refusal(
      `the file is for the stack ${named}, but this project is ${stack}`,
      "Choose one with -p",
    );
  }
  const replaced = Object.keys(storedEnv).filter(
    (name) => values.has(name) && values.get(name) !== storedEnv[name],
  );
  if (replaced.length > 0 && shouldPrompt({ io, ...command.opts<{ yes: boolean }>() })) {
    const agrees = await io.confirm?.(`Replace the values of ${replaced.join(", ")} in ${stack}?`);
    if (agrees !== true) throw new Error("the answer was no. Nothing changed.");
  }
  await store(target, values);
  if (named === stack) {
    io.err(
      `A stored COMPOSE_PROJECT_NAME does not name the stack. Without the file, use -p ${stack}, or write \`name: ${stack}\` in the Compose file.\n`,
    );
  }
}

function refusal(reason: string, advice: string): InvalidArgumentError {
  return new InvalidArgumentError(`${reason}. Nothing changed. ${advice}.`);
}
