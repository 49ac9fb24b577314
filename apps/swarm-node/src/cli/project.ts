import { resolve } from "node:path";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { LoadOptions, ProjectOutline } from "@waggle/compose";
import type { CliIo } from "../io/cli-io.ts";
import { collect } from "../io/output.ts";
import { readBytes } from "../io/read-file.ts";

/** The options that select a Compose project. */
interface ProjectOptions {
  readonly file?: readonly string[];
  readonly projectName?: string | undefined;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly projectDirectory?: string | undefined;
}

/**
 * Adds the options that select a project, unless the command has them. `-f` and `-p` keep a meaning
 * that they have already.
 */
export function addProjectOptions<T extends Command>(command: T): T {
  if (hasProjectOptions(command)) return command;
  const add = <V>(flags: string, help: string, read: (text: string, all: V) => V): void => {
    const isTaken = command.options.some(({ short }) => flags.startsWith(`${short},`));
    const option = new Option(isTaken ? flags.slice("-f, ".length) : flags, help);
    if (command.parent !== null) option.helpGroup("Compose project:");
    command.addOption(option.argParser(read));
  };
  add(
    "-f, --file <file>",
    "Compose file, or - for standard input; later files are merged over earlier ones (default: compose.yaml and compose.override.yaml, in this folder or a parent)",
    collect,
  );
  add(
    "-p, --project-name <name>",
    "stack name (default: $COMPOSE_PROJECT_NAME, the `name` key, or the folder name)",
    readProjectName,
  );
  // Node.js also reads `--env-file`, even after the script, and applies the NODE_OPTIONS in the
  // file.
  add(
    "--env-from, --env-file <file>",
    "environment file for Compose interpolation (repeatable); use --env-from if it sets NODE_OPTIONS (default: .env)",
    collect,
  );
  add(
    "--profile <profile>",
    "enable a Compose profile (repeatable; default: $COMPOSE_PROFILES)",
    collect,
  );
  add(
    "--project-directory <folder>",
    "base folder for relative paths in Compose files (default: the folder of the first file)",
    (folder) => folder,
  );
  return command;
}

/** Adds the options of a command that reads the whole project. */
export function addProjectLoadOptions<T extends Command>(command: T): T {
  return addProjectOptions(command)
    .addOption(
      new Option("--name <name>", "same as --project-name")
        .argParser(readProjectName)
        .helpGroup("Compose project:"),
    )
    .on("option:name", (name: string) => command.setOptionValue("projectName", name));
}

/**
 * Rejects an empty project name. It usually comes from an unset shell variable, and must not select
 * the folder's own stack.
 */
function readProjectName(name: string): string {
  if (name === "") throw new InvalidArgumentError("The name of the stack is empty.");
  return name;
}

/** Collects the project options. As with Compose, they may also precede the command name. */
function optionsOf(command: Command | null): ProjectOptions {
  if (command === null) return {};
  const [outer, own] = [optionsOf(command.parent), command.opts<ProjectOptions>()];
  const joined = (key: "file" | "envFile" | "profile") => [outer[key] ?? [], own[key] ?? []].flat();
  return {
    file: joined("file"),
    envFile: joined("envFile"),
    profile: joined("profile"),
    projectName: own.projectName ?? outer.projectName,
    projectDirectory: own.projectDirectory ?? outer.projectDirectory,
  };
}

/** Whether an option selects the project, and not only the working directory. */
export function isProjectChosen(command: Command): boolean {
  const { file = [], envFile = [], projectName, projectDirectory } = optionsOf(command);
  return file.length + envFile.length > 0 || (projectName ?? projectDirectory) !== undefined;
}

/** The stack that `-p` names. */
export function givenStack(command: Command): string | undefined {
  return optionsOf(command).projectName;
}

/**
 * The names in the project that a command selects, if there is one. It needs no variables of
 * services.
 * @throws ComposeError
 */
export async function findProject(
  command: Command,
  io: CliIo,
): Promise<ProjectOutline | undefined> {
  const compose = await import("@waggle/compose");
  return compose.findProject(await loadOptions(command, io));
}

/**
 * The name of the stack that a command selects. With `-p`, no file is read.
 * @throws if there is no project.
 */
export async function requireStack(command: Command, io: CliIo): Promise<string> {
  const name = givenStack(command) ?? (await findProject(command, io))?.name;
  if (name !== undefined) return name;
  throw new Error(
    `there is no compose.yaml or docker-compose.yml in ${process.cwd()} or a folder above it. Go to the project's folder, or name its stack with -p.`,
  );
}

/** Whether `--env-file` is the reason that the command selects this stack. */
export async function isNamedByEnvFile(
  command: Command,
  name: string,
  io: CliIo,
): Promise<boolean> {
  const compose = await import("@waggle/compose");
  const options = await loadOptions(command, io);
  if (options.envFiles?.length === 0) return false;
  return (await compose.findProject({ ...options, envFiles: [] }))?.name !== name;
}

/** Rejects project options that precede a command that would ignore them. */
export function refuseIgnoredProject(command: Command): void {
  if (hasProjectOptions(command) || command.parent === null || command.name() === "help") return;
  let root = command.parent;
  while (root.parent !== null) root = root.parent;
  if (isProjectChosen(root)) {
    throw new InvalidArgumentError(
      `\`${command.name()}\` is not about one project: leave out -p, -f and --env-file.`,
    );
  }
}

function hasProjectOptions({ options }: Command): boolean {
  return options.some(({ long }) => long === "--project-name");
}

/**
 * Adds the optional argument that names a stack, and the options that find it otherwise. Call it
 * after options with `-f`.
 */
export function withStackArgument<T extends Command>(command: T): T {
  return addProjectOptions(command).argument(
    "[stack]",
    "stack name (default: the Compose project in this folder)",
  );
}

/** The stack of a command with {@link withStackArgument}. */
export async function resolveStackName(
  command: Command,
  given: string | undefined,
  io: CliIo,
): Promise<string> {
  if (given !== undefined && !isProjectChosen(command)) return given;
  const name = await requireStack(command, io);
  if (given === undefined || given === name) return name;
  throw new InvalidArgumentError(
    `the options select the stack ${name}, but the argument is ${given}.`,
  );
}

/**
 * How to read the project that a command selects. Each file is read only once, because it may be a
 * pipe.
 */
export async function loadOptions(command: Command, io: CliIo): Promise<LoadOptions> {
  // Other commands start faster without the YAML library.
  const { nodeFileSystem } = await import("@waggle/compose");
  const options = optionsOf(command);
  const contents = new Map<string, Promise<Uint8Array | undefined>>();
  return {
    directory: process.cwd(),
    files: options.file,
    name: options.projectName,
    envFiles: options.envFile,
    profiles: options.profile,
    projectDirectory: options.projectDirectory,
    env: io.env,
    fileSystem: {
      read: (path, limit) => {
        const content =
          contents.get(path) ??
          (path === resolve("-") ? readBytes("-", io) : nodeFileSystem.read(path, limit));
        contents.set(path, content);
        return content;
      },
    },
  };
}
