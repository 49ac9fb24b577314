// Compose reads `.env` in two ways: for `${NAME}`, and as an `env_file`. A stored variable has only
// one value.
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  isComposeError,
  type LoadOptions,
  loadProject,
  loadVariables,
  nodeFileSystem,
  type Project,
} from "@waggle/compose";

type Values = ReadonlyMap<string, string>;

/**
 * Returns the values to store for an imported file. For the project's own `.env`, they are chosen
 * so that every service keeps its settings, whether or not the file is deleted afterwards.
 *
 * @throws Error if no stored values can achieve that.
 */
export async function valuesToImport(read: Values, options: LoadOptions): Promise<Values> {
  const before = await loadIfValid(options);
  if (before === undefined) return read;
  const file = join(before.directory, ".env");
  if (!before.files.includes(file)) return read;
  if (!isDeepStrictEqual((await loadVariables(file, options)).values, read)) return read;

  const settings = settingsOf(before);
  const changesWith = async (values: Values): Promise<string[]> => {
    const storedEnv = { ...options.storedEnv, ...Object.fromEntries(values) };
    const after = [
      settingsOf(await loadProject({ ...options, storedEnv })),
      settingsOf(await loadProject({ ...withEmptyFile(options, file), storedEnv })),
    ];
    return [...settings.keys()].filter((path) =>
      after.some((each) => !isDeepStrictEqual(each.get(path), settings.get(path))),
    );
  };
  // If interpolation and `env_file` parse a line differently, prefer the value in the service's
  // environment.
  const values = new Map(read);
  for (const path of await changesWith(read)) {
    const [, name = ""] = path.split(".environment.");
    const value = settings.get(path);
    if (read.has(name) && typeof value === "string") values.set(name, value);
  }
  const changes = await changesWith(values);
  if (changes.length === 0) return values;
  throw new Error(
    `the import would change ${changes.join(", ")}, because a line of ${file} has different values in different places. Nothing changed.` +
      " Write such lines without quotes and references, or store each variable with `swarm-node env set NAME`.",
  );
}

/** Loads the project if it is valid. Variables can be imported before it is complete. */
function loadIfValid(options: LoadOptions): Promise<Project | undefined> {
  return loadProject(options).catch((error: unknown) => {
    if (isComposeError(error)) return undefined;
    throw error;
  });
}

function withEmptyFile(options: LoadOptions, file: string): LoadOptions {
  const { fileSystem = nodeFileSystem } = options;
  const read = async (path: string, limit: number) =>
    path === file ? new Uint8Array() : fileSystem.read(path, limit);
  return { ...options, fileSystem: { read } };
}

/** What the services get, by paths such as `web.command` and `web.environment.PORT`. */
function settingsOf({ model, env }: Project): Map<string, unknown> {
  const settings = new Map<string, unknown>();
  for (const [service, { environment = {}, ...others }] of Object.entries({
    ...model.services,
    ...model.jobs,
  })) {
    for (const [key, value] of Object.entries(others)) settings.set(`${service}.${key}`, value);
    for (const [name, value] of Object.entries(environment)) {
      settings.set(`${service}.environment.${name}`, value);
    }
  }
  for (const section of ["secrets", "configs"] as const) {
    for (const [key, file] of Object.entries(model[section] ?? {})) {
      settings.set(`${section}.${key}`, file.environment ? env[file.environment] : file);
    }
  }
  return settings;
}
