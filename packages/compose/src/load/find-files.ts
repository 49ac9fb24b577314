// Which files make up a project, and which variables it sees.
import { delimiter, dirname, join, resolve } from "node:path";
import { ComposeError, type SourceLocation } from "../errors.ts";
import type { LoadOptions } from "../options.ts";
import type { LoadContext } from "../load-context.ts";
import { readEnvFile } from "../variables/env-file.ts";
import { StoredVariables } from "../variables/stored.ts";

const FILE_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDE_NAMES = [
  "compose.override.yml",
  "compose.override.yaml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
];

/** The files of a project in merge order, with their base directory and variables. */
export interface ProjectInputs {
  readonly files: readonly string[];
  /** The same files, if they were found by their default names. */
  readonly defaultFiles?: readonly string[] | undefined;
  readonly directory: string;
  /** The variables for interpolation, including those stored in the swarm. */
  readonly env: ReadonlyMap<string, string>;
  readonly stored: StoredVariables;
}

/**
 * Finds the files. A `.env` in the working directory may name them, and the project's folder may
 * have a second one.
 */
export async function findSources(
  options: LoadOptions,
  reading: LoadContext,
  need: "required" | "optional" = "required",
): Promise<ProjectInputs> {
  const absolute = (path: string): string => resolve(options.directory, path);
  let env = shellVariables(options);
  const stored = new StoredVariables(env, options.storedEnv);
  for (const name of env.keys()) if (name.startsWith("COMPOSE_")) stored.noteReference(name);
  const envFiles = (nonEmpty(options.envFiles) ?? split(env.get("COMPOSE_ENV_FILES"), ",")).map(
    absolute,
  );
  const readsDotEnv =
    envFiles.length === 0 && !/^(?:1|t|true)$/i.test(env.get("COMPOSE_DISABLE_ENV_FILE") ?? "");
  const directoryOf = ([first]: readonly string[]): string =>
    absolute(options.projectDirectory ?? (first === undefined ? "." : dirname(first)));

  let files = (options.files ?? []).map(absolute);
  const start = directoryOf(files);
  env = await withEnvFiles(
    { env, stored },
    readsDotEnv ? await findDotEnv(start, reading) : envFiles,
    reading,
  );
  let defaultFiles: string[] | undefined;
  if (files.length === 0) {
    const lookup = (name: string) => env.get(name) ?? stored.values.get(name);
    const separator = (lookup("COMPOSE_PATH_SEPARATOR") ?? "") || delimiter;
    const named = nonEmpty(split(lookup("COMPOSE_FILE"), separator).map(absolute));
    if (named === undefined) defaultFiles = await findFiles(start, reading);
    files = named ?? defaultFiles ?? [];
  }
  if (files.length === 0 && need === "required") {
    throw new ComposeError(
      "not-found",
      `there is no compose.yaml or docker-compose.yml in ${start} or a folder above it.`,
    );
  }
  const directory = directoryOf(files);
  if (readsDotEnv && directory !== start) {
    env = await withEnvFiles({ env, stored }, await findDotEnv(directory, reading), reading);
  }
  return { files, defaultFiles, directory, env: new Map([...stored.values, ...env]), stored };
}

export function shellVariables(
  options: Pick<LoadOptions, "directory" | "env">,
): Map<string, string> {
  const env = new Map([["PWD", resolve(options.directory)]]);
  for (const [name, value] of Object.entries(options.env ?? {})) {
    if (value !== undefined) env.set(name, value);
  }
  return env;
}

/** The value of a variable to which the project refers. */
export function lookUp({ env, stored }: ProjectInputs, name: string): string | undefined {
  stored.noteReference(name);
  return env.get(name);
}

/** Whether the stored variables substitute for this file, so that it may be missing. */
export function isStoredFile({ directory, stored }: ProjectInputs, path: string): boolean {
  return stored.values.size > 0 && path === join(directory, ".env");
}

/** The `.env` of a folder, if it has one. */
export async function findDotEnv(directory: string, reading: LoadContext): Promise<string[]> {
  const file = join(directory, ".env");
  return (await reading.has(file)) ? [file] : [];
}

/** Adds the variables of files. Those of `env` win, and then those of later files. */
export async function withEnvFiles(
  { env, stored }: Pick<ProjectInputs, "env" | "stored">,
  files: readonly string[],
  reading: LoadContext,
  place?: SourceLocation,
): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  const origins = new Map<string, string>();
  const outer = { lookup: (name: string) => env.get(name), fallback: stored.values, reading };
  // A file without a place comes from an option, not from an `include`.
  const advice =
    place === undefined
      ? "To do without it, run `swarm-node env import FILE` on a machine that has it."
      : undefined;
  for (const path of files) {
    const before = new Map([...stored.values.keys()].map((name) => [name, values.get(name)]));
    await readEnvFile({ path, place, advice }, values, outer);
    for (const [name, value] of before) if (values.get(name) !== value) origins.set(name, path);
  }
  for (const [name, value] of values) {
    if (!env.has(name)) stored.noteLocal(name, value, origins.get(name));
  }
  return new Map([...values, ...env]);
}

/** The parts of a variable that is a list. */
function split(text: string | undefined, separator: string): string[] {
  return (text ?? "")
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== "");
}

/** Returns the list, or undefined if it is empty. */
export function nonEmpty<T extends readonly unknown[]>(items: T | undefined): T | undefined {
  return items?.length === 0 ? undefined : items;
}

async function findFiles(start: string, reading: LoadContext): Promise<string[]> {
  for (let directory = start; ; directory = dirname(directory)) {
    const main = await findFirst(FILE_NAMES, directory, reading);
    if (main.length > 0) return [...main, ...(await findFirst(OVERRIDE_NAMES, directory, reading))];
    if (dirname(directory) === directory) return [];
  }
}

async function findFirst(
  names: readonly string[],
  directory: string,
  reading: LoadContext,
): Promise<string[]> {
  const found: string[] = [];
  for (const name of names) {
    if (await reading.has(join(directory, name))) found.push(join(directory, name));
  }
  for (const ignored of found.slice(1)) {
    reading.notice(`${ignored} is ignored, because there is ${found[0]}.`);
  }
  return found.slice(0, 1);
}
