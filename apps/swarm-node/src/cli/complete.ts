import type { Command, Option } from "commander";
import { type Client, createClient } from "@waggle/client";
import { LOCAL, readContexts } from "@waggle/client/internal";
import { createRemoteClient, loadMachines } from "@waggle/client/internal/machines";
import type { CliIo } from "../io/cli-io.ts";
import { splitWords } from "./arguments.ts";
import { clientSocketPath, selectContext } from "./context.ts";
import { SECTIONS } from "./short-names.ts";

/** How long the completion in a shell waits for the names in the swarm. */
const COMPLETION_TIMEOUT_MS = 1_000;
/** The completion timeout through a context, which may have to log in first. */
const COMPLETION_SSH_TIMEOUT_MS = 3_000;

type Candidate = readonly [word: string, description?: string];

/** The names in the swarm, for the arguments and values with these placeholders. */
const NAMES: Readonly<Record<string, (client: Client) => Promise<(string | undefined)[]>>> = {
  service: async ({ services }) => (await services.list()).map(({ Spec }) => Spec.Name),
  volume: async ({ volumes }) => (await volumes.list()).map(({ Name }) => Name),
  stack: async ({ stacks }) => (await stacks.list()).map(({ Name }) => Name),
  secret: async ({ secrets }) => (await secrets.list()).map(({ Spec }) => Spec.Name),
  config: async ({ configs }) => (await configs.list()).map(({ Spec }) => Spec.Name),
  network: async ({ networks }) => (await networks.list()).map(({ Name }) => Name),
  user: async ({ users }) => (await users.list()).map(({ Name }) => Name),
  node: async ({ nodes }) => (await nodes.list()).map(({ Description }) => Description.Hostname),
};

/** The parser state after the words before the cursor. */
interface Position {
  command: Command;
  arguments: number;
  /** The option whose value comes next. */
  option: Option | undefined;
  readonly values: Record<string, string>;
}

/**
 * Returns the words that can replace the last word of a line. They follow from the commands and
 * their options.
 */
export async function complete(program: Command, line: string, io: CliIo): Promise<Candidate[]> {
  // Append a placeholder character, so that a line that ends with a space yields an empty last
  // word.
  const [, ...words] = splitWords(`${line}x`);
  const last = words.pop()?.slice(0, -1) ?? "";
  const [, prefix = "", flag] = /^((--[^=]+)=)/.exec(last) ?? [];
  const position = parseWords(program, flag === undefined ? words : [...words, flag]);
  const found = await candidatesAt(position, last, io);
  return found
    .map(([word, ...description]): Candidate => [prefix + word, ...description])
    .filter(([word]) => word.startsWith(last));
}

function parseWords(program: Command, words: readonly string[]): Position {
  const at: Position = { command: program, arguments: 0, option: undefined, values: {} };
  for (const word of words.flatMap((each) => /^(--[^=]+)=(.*)/.exec(each)?.slice(1) ?? [each])) {
    const { command, option } = at;
    at.option = undefined;
    if (option !== undefined) at.values[option.attributeName()] = word;
    else if (word.startsWith("-") && word !== "-") {
      at.option = command.options.find(
        ({ short, long, required }) => required && [short, long].includes(word),
      );
    } else {
      const child = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
      if (child !== undefined) at.command = child;
      else at.arguments += 1;
    }
  }
  return at;
}

async function candidatesAt(at: Position, last: string, io: CliIo): Promise<Candidate[]> {
  const { command, option } = at;
  const help = command.createHelp();
  const declared = command.registeredArguments;
  const argument = declared[at.arguments] ?? declared.find(({ variadic }) => variadic);
  // The words after an image or a task belong to the command that runs there.
  if (argument?.name() === "command") return [];
  if (option === undefined && last.startsWith("-")) {
    return help.visibleOptions(command).map(({ long = "", description }) => [long, description]);
  }
  if (option === undefined && command.commands.length > 0) {
    return help.visibleCommands(command).map((child) => [child.name(), child.description()]);
  }
  const placeholder = option === undefined ? argument?.name() : /<(.*)>/.exec(option.flags)?.[1];
  const words =
    (option ?? argument)?.argChoices ?? (await listCompletionNames(placeholder ?? "", at, io));
  return words.map((word) => [word]);
}

/**
 * Lists the names to complete. Omits those with special characters, because they come from other
 * nodes and the shell inserts them unquoted.
 */
async function listCompletionNames(
  kind: string,
  { command, values }: Position,
  io: CliIo,
): Promise<string[]> {
  if (kind === "context") return [LOCAL, ...readContexts(io.env).all.map(({ name }) => name)];
  const short = await shortNames(kind, values, io);
  // In a project's folder, the commands of Compose offer only its own services.
  const isEnough = short.length > 0 && command.parent?.parent === null;
  const all = isEnough ? short : [...short, ...(await listNamesInSwarm(kind, values, io))];
  return [...new Set(all)].flatMap((name = "") => (/^[\w.-]+$/.test(name) ? [name] : []));
}

async function shortNames(kind: string, values: Position["values"], io: CliIo): Promise<string[]> {
  const section = SECTIONS[kind];
  if (section === undefined) return [];
  const { findProject } = await import("@waggle/compose");
  const files = values["file"] === undefined ? [] : [values["file"]];
  const project = await findProject({ directory: process.cwd(), files, env: io.env }).catch(
    () => undefined,
  );
  return [...(project?.[section].keys() ?? [])];
}

async function listNamesInSwarm(kind: string, values: Position["values"], io: CliIo) {
  const list = NAMES[SECTIONS[kind] === "services" ? "service" : kind];
  if (list === undefined) return [];
  const context = selectContext(values, io);
  const client =
    context === undefined
      ? createClient({ socketPath: clientSocketPath(values, io), timeoutMs: COMPLETION_TIMEOUT_MS })
      : createRemoteClient(loadMachines(context, io.env, "never"), COMPLETION_SSH_TIMEOUT_MS);
  const names = await list(client).catch(() => []);
  client.close();
  return names;
}
