import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
// By its path: vitest loads this file for the global setup, without the condition that selects
// sources.
import {
  type CommandResult,
  type RunningCommand,
  startCommand,
} from "../../../../packages/local-swarm/src/testing/run-command.ts";

/** Beside real swarms, npm can take ten times as long as alone. */
const INSTALL_TIMEOUT_MS = 480_000;
export const REPOSITORY: string = resolve(import.meta.dirname, "../../../..");

/**
 * An npm project outside the repository, with an empty package cache and a data directory for a
 * node.
 */
export interface PlainProject {
  readonly directory: string;
  /**
   * Starts a program as a user would. `PATH` begins with the project's `node_modules/.bin` and
   * `global/bin`.
   */
  start(file: string, ...args: readonly string[]): RunningCommand;
  /** Runs a program that must succeed, and returns its standard output. */
  run(file: string, ...args: readonly string[]): Promise<string>;
  remove(): Promise<void>;
}

/**
 * @param node - Directory of the Node to use. Default: the one of the machine, not the one that
 *   runs the tests.
 */
export async function createPlainProject(node?: string): Promise<PlainProject> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-install-"));
  await writeFile(join(directory, "package.json"), '{ "name": "plain", "private": true }\n');
  const ours = [dirname(process.execPath), join(REPOSITORY, "node_modules")];
  const path = (process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((folder) => !ours.some((one) => folder.startsWith(one)));
  path.unshift(join(directory, "node_modules/.bin"), join(directory, "global/bin"));
  if (node !== undefined) path.unshift(node);
  // Removes the variables that npm sets for its scripts, because a user's shell does not have them.
  // Settings of the registry stay.
  const inherited = Object.keys(process.env).filter((name) =>
    /^(npm_(?!config_(registry|cafile|https?_?proxy|noproxy))|WAGGLE_)/.test(name),
  );
  const env = {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    npm_config_update_notifier: "false",
    WAGGLE_DATA_DIR: join(directory, "data"),
    npm_config_cache: join(directory, "cache"),
    PATH: path.join(delimiter),
  };
  const start = (file: string, ...args: readonly string[]): RunningCommand =>
    startCommand(file, args, { env, cwd: directory, timeoutMs: INSTALL_TIMEOUT_MS });
  return {
    directory,
    start,
    run: async (file, ...args) => outputOf(await start(file, ...args).result, file, args),
    remove: () => rm(directory, { recursive: true, force: true }),
  };
}

/** Installs the packed app globally in the project, as `npm install --global` does for a user. */
export async function installApp(project: PlainProject, packed: string): Promise<void> {
  await project.run("npm", "install", "--global", `--prefix=${project.directory}/global`, packed);
}

function outputOf(result: CommandResult, file: string, args: readonly string[]): string {
  const { code, stdout, stderr } = result;
  if (code === 0) return stdout;
  throw new Error(`${file} ${args.join(" ")}: exit code ${code}:\n${stdout}${stderr}`);
}
