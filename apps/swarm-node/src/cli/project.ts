import { resolve } from "node:path";
import type { Command } from "commander";
import type { FileSystem, Project } from "@waggle/compose";
import type { CliIo } from "../io/cli-io.ts";
import { collect } from "../io/output.ts";
import { readBytes } from "../io/read-file.ts";

/** The options that select a Compose project. */
export interface ProjectOptions {
  readonly file?: readonly string[];
  readonly name?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly projectDirectory?: string;
}

/** Adds the options of `readProject`. */
export function addProjectOptions<T extends Command>(command: T): T {
  return (
    command
      .option(
        "-f, --file <file>",
        "a Compose file, or - for standard input; later ones are merged over earlier ones (default: compose.yaml and compose.override.yaml, here or in a folder above)",
        collect,
      )
      .option(
        "--name <name>",
        "the name of the stack (default: the key `name`, or the name of the folder)",
      )
      // Node.js also reads `--env-file`, even after the script, and applies the NODE_OPTIONS in the file.
      .option(
        "--env-from, --env-file <file>",
        "a file with variables for the Compose files; repeatable. Write --env-from if it has NODE_OPTIONS (default: .env)",
        collect,
      )
      .option(
        "--profile <profile>",
        "also use the services of this profile; repeatable (default: $COMPOSE_PROFILES)",
        collect,
      )
      .option(
        "--project-directory <folder>",
        "what the paths in the Compose files are relative to (default: the folder of the first file)",
      )
  );
}

/** Reads the project of the working directory. The caller prints its notices. @throws ComposeError */
export async function readProject(options: ProjectOptions, io: CliIo): Promise<Project> {
  // Other commands start faster without the YAML library.
  const { loadProject, nodeFileSystem } = await import("@waggle/compose");
  const fileSystem: FileSystem = {
    read: (path, limit) =>
      path === resolve("-") ? readBytes("-", io) : nodeFileSystem.read(path, limit),
  };
  return loadProject({
    directory: process.cwd(),
    files: options.file,
    name: options.name,
    envFiles: options.envFile,
    profiles: options.profile,
    projectDirectory: options.projectDirectory,
    env: io.env,
    fileSystem,
  });
}
