import { posix } from "node:path";
import {
  type ComposeError,
  isComposeError,
  type LoadOptions,
  loadProject,
  type Project,
} from "../src/index.ts";

/** Contents by their path below the project's folder. */
export type Files = Readonly<Record<string, string | Uint8Array>>;

export const FOLDER = "/home/My.App";

/** The options for a project whose files are in memory. A text stands for a `compose.yaml`. */
export function inMemory(given: Files | string, options: Partial<LoadOptions> = {}): LoadOptions {
  const files = typeof given === "string" ? { "compose.yaml": given } : given;
  const contents = new Map(
    Object.entries(files).map(([path, content]) => [
      posix.resolve(FOLDER, path),
      Buffer.from(content),
    ]),
  );
  return {
    ...options,
    directory: posix.resolve(FOLDER, options.directory ?? "."),
    fileSystem: { read: (path) => Promise.resolve(contents.get(path)) },
  };
}

export function load(files: Files | string, options?: Partial<LoadOptions>): Promise<Project> {
  return loadProject(inMemory(files, options));
}

export async function refusalOf(
  files: Files | string,
  options?: Partial<LoadOptions>,
): Promise<ComposeError> {
  const error = await load(files, options).then(
    () => new Error("the project was accepted"),
    (cause: unknown) => cause,
  );
  if (!isComposeError(error)) throw error;
  return error;
}

/** A file with the service `a`. Its further keys start in line 4. */
export function service(...lines: readonly string[]): string {
  return ["services:", "  a:", "    image: i", ...lines.map((line) => `    ${line}`), ""].join(
    "\n",
  );
}
