import { resolve } from "node:path";
import type { Notice } from "../errors.ts";
import { nodeFileSystem } from "../file-system.ts";
import type { LoadOptions } from "../options.ts";
import { LoadContext } from "../load-context.ts";
import { readEnvFile } from "../variables/env-file.ts";
import { shellVariables } from "./find-files.ts";

/** The content of a file of variables. */
export interface LoadedVariables {
  readonly values: ReadonlyMap<string, string>;
  readonly notices: readonly Notice[];
}

/**
 * Reads one file as `loadProject` reads `.env`. `env` and `storedEnv` only give its references
 * their values.
 * @throws ComposeError
 */
export async function loadVariables(
  file: string,
  options: Pick<LoadOptions, "directory" | "env" | "storedEnv" | "fileSystem">,
): Promise<LoadedVariables> {
  const reading = new LoadContext(options.fileSystem ?? nodeFileSystem);
  const shell = shellVariables(options);
  const values = new Map<string, string>();
  await readEnvFile({ path: resolve(options.directory, file), place: undefined }, values, {
    lookup: (name) => shell.get(name),
    fallback: new Map(Object.entries(options.storedEnv ?? {})),
    reading,
  });
  return { values, notices: reading.notices };
}
