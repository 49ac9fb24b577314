// In a project's folder, `web` stands for `shop_web`. The placeholder of an argument, such as
// <service>, says what it names.
import { type Command, InvalidArgumentError } from "commander";
import { type Client, isClientError } from "@waggle/client";
import { STACK_LABEL } from "@waggle/client/internal";
import type { ProjectOutline } from "@waggle/compose";
import { messageOf } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { oneLine } from "../io/output.ts";
import { findProject, givenStack, isProjectChosen } from "./project.ts";

type Section = "services" | "volumes" | "networks";

/** By placeholder, the section of a Compose file that has the short names. */
export const SECTIONS: Readonly<Record<string, Section>> = {
  service: "services",
  "service=replicas": "services",
  task: "services",
  volume: "volumes",
  network: "networks",
};

/** Commands that change nothing, and the groups of such commands. */
const READ_ONLY_COMMANDS = ["inspect", "ps", "logs", "history", "top", "explain", "plan", "events"];

/**
 * Commands that delete an object or its pin. The option `--replace` of other commands deletes too.
 */
const DELETING_COMMANDS = ["rm", "release"];

/** An id as tables print it, or a whole one. */
const ID = /^[\da-z]{12}(?:[\da-z]{13})?$/;

/** Maps object names to the stacks that own them. */
type Owners = ReadonlyMap<string, string | undefined>;

const OWNERS: Readonly<Record<Section, (client: Client, name: string[]) => Promise<Owners>>> = {
  services: async ({ services }, name) =>
    new Map(
      (await services.list({ filters: { name } })).map(({ Spec }) => [
        Spec.Name,
        Spec.Labels[STACK_LABEL],
      ]),
    ),
  networks: async ({ networks }, name) =>
    new Map(
      (await networks.list({ filters: { name } })).map(({ Name, Labels }) => [
        Name,
        Labels[STACK_LABEL],
      ]),
    ),
  volumes: async ({ volumes }) =>
    new Map((await volumes.list({ all: true })).map(({ Name, Stack }) => [Name, Stack])),
};

/** Whether an argument of the command may be a short name. */
export function takesShortNames(command: Command): boolean {
  return command.registeredArguments.some((argument) => argument.name() in SECTIONS);
}

/** Replaces the short names in `command.processedArgs` by full ones. Other names and ids stay. */
export async function expandArguments(command: Command, client: Client, io: CliIo): Promise<void> {
  for (const [index, argument] of command.registeredArguments.entries()) {
    const given = command.processedArgs[index] as string | string[] | undefined;
    if (!(argument.name() in SECTIONS) || given === undefined) continue;
    const names = await expandNames(command, argument.name(), [given].flat(), { client, io });
    command.processedArgs[index] = argument.variadic ? names : names[0];
  }
}

interface Session {
  readonly client: Client;
  readonly io: CliIo;
}

/**
 * The full names of objects that a user has named in a command. `kind` is a placeholder, such as
 * `service` or `task`.
 * @throws InvalidArgumentError if a name may mean two objects.
 */
export function expandNames(
  command: Command,
  kind: string,
  names: readonly string[],
  session: Session,
): Promise<string[]> {
  // A script that cleans up its own `db` must not delete `shop_db` because it runs in the folder of
  // `shop`.
  const isScript = session.io.confirm === undefined;
  const needsFullNames = isScript && isDeleting(command) && givenStack(command) === undefined;
  return (needsFullNames ? takeAsFullNames : findFullNames)(command, kind, names, session);
}

function isDeleting(command: Command): boolean {
  return DELETING_COMMANDS.includes(command.name()) || command.getOptionValue("replace") === true;
}

/**
 * Returns the names as they are, and tells the user about each one that would be a short name in a
 * terminal.
 * @throws InvalidArgumentError if the command would then succeed with an object that the user did
 *   not mean.
 */
async function takeAsFullNames(
  command: Command,
  kind: string,
  names: readonly string[],
  session: Session,
): Promise<string[]> {
  const fullNames = await findFullNames(command, kind, names, session).catch((error: unknown) => {
    // Only a short name can be ambiguous, or lead to an object of another stack.
    if (error instanceof InvalidArgumentError && !isProjectChosen(command)) return names;
    throw error;
  });
  // With `-f` or `--env-file`, the user means the project's object. An import would create a volume
  // of the short name.
  const mustRefuse = isProjectChosen(command) || command.name() === "import";
  for (const [index, name] of names.entries()) {
    if (fullNames[index] === name) continue;
    const advice = `${name} does not stand for ${fullNames[index]} here: without a terminal, a command that deletes takes a short name only with -p.`;
    if (mustRefuse) throw new InvalidArgumentError(`${advice} Nothing changed.`);
    session.io.err(`${advice}\n`);
  }
  return [...names];
}

async function findFullNames(
  command: Command,
  kind: string,
  names: readonly string[],
  { client, io }: Session,
): Promise<string[]> {
  const section = SECTIONS[kind] ?? "services";
  const project = names.length === 0 ? undefined : await tryFindProject(command, io);
  if (project === undefined) return [...names];
  const fullName = await loadFullNames(project, section);
  const parts = names.map((name) => split(name, kind, project));
  const isReading = [command, command.parent].some((each) =>
    READ_ONLY_COMMANDS.includes(each?.name() ?? ""),
  );
  const wanted = parts.flatMap(([key]) => [key, fullName(key)]);
  const owners = await OWNERS[section](client, wanted).catch((error: unknown): Owners => {
    // A worker, or a manager without a quorum, still shows its own tasks.
    const isHarmless = isReading || parts.every(([key]) => !project[section].has(key));
    if (isHarmless && isClientError(error) && error.status === 503) return new Map();
    throw error;
  });
  // The commands of Compose, such as `restart web`, are about the project.
  const isComposeCommand =
    command.parent?.parent === null && !["top", "events"].includes(command.name());
  return parts.map(([key, rest]) => {
    const full = fullName(key);
    // A file may give an object of another stack a key, as with `external`.
    const isShared = full === key || (isReading && project[section].get(key) !== undefined);
    const owner = owners.get(full);
    const isForeign = owner !== undefined && owner !== project.name && !isShared;
    const isOwn = project[section].has(key) || owner === project.name;
    if (isOwn && isForeign) {
      throw new InvalidArgumentError(
        `${full} belongs to the stack ${owner}, not to ${project.name}.`,
      );
    }
    if (!isOwn) {
      const isElsewhere = owners.has(key) ? owners.get(key) !== project.name : !ID.test(key);
      // Nodes keep the logs of removed services.
      const mayBeRemoved = command.name() === "logs" && !owners.has(key);
      if (isElsewhere && !mayBeRemoved && givenStack(command) !== undefined) {
        throw new Error(`the stack ${project.name} has no ${section.slice(0, -1)} ${key}.`);
      }
      return key + rest;
    }
    const isShortMeant = isProjectChosen(command) || (isComposeCommand && rest === "");
    if (full === key || !owners.has(key) || isShortMeant) return full + rest;
    if (!owners.has(full) && isReading) return key + rest;
    const both = `${key} is the name of one ${section.slice(0, -1)}, and in this folder it is short for ${full}.`;
    if (!isReading) {
      throw new InvalidArgumentError(
        `${both} Write ${full}, or run the command in another folder. Nothing changed.`,
      );
    }
    io.err(`${both} This shows ${key}.\n`);
    return key + rest;
  });
}

/**
 * Finds the command's project. An invalid Compose file must not stop a command that was given a
 * full name.
 */
async function tryFindProject(command: Command, io: CliIo): Promise<ProjectOutline | undefined> {
  try {
    return await findProject(command, io);
  } catch (error) {
    const name = givenStack(command);
    if (name === undefined && isProjectChosen(command)) throw error;
    if (name !== undefined) {
      return { name, services: new Map(), volumes: new Map(), networks: new Map() };
    }
    io.err(`Short names do not work here: ${oneLine(messageOf(error))}\n`);
    return undefined;
  }
}

async function loadFullNames(project: ProjectOutline, section: Section) {
  const plain = (key: string): string => project[section].get(key) ?? `${project.name}_${key}`;
  if (section !== "services") return plain;
  const { serviceName } = await import("@waggle/compose/stack");
  return (key: string): string => serviceName(project.name, key);
}

/** Splits `web.1` and `web=3` after the name. The key of a service may have dots too. */
function split(text: string, kind: string, { services }: ProjectOutline): [string, string] {
  let key = text;
  if (kind === "service=replicas") key = text.replace(/=.*/s, "");
  else if (kind === "task" && !services.has(text)) {
    key =
      [...services.keys()]
        .filter((each) => text.startsWith(`${each}.`))
        .sort((a, b) => b.length - a.length)[0] ?? text.replace(/\..*/s, "");
  }
  return [key, text.slice(key.length)];
}
