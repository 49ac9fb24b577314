import { join } from "node:path";
import { type CommandResult, type RunningCommand, startCommand } from "./run-command.ts";

/** Runs docker commands against one node. */
export interface Docker {
  start(...args: string[]): RunningCommand;
  /** Resolves to the standard output. @throws if the command fails. */
  run(...args: string[]): Promise<string>;
  result(...args: string[]): Promise<CommandResult>;
}

export interface DockerOptions {
  /** For the settings of the docker command line. */
  readonly directory: string;
  readonly socketPath: string;
  /** The standard input of each command. Default: empty. */
  readonly input?: string | undefined;
  /** Default: the newest version that client and node support. */
  readonly apiVersion?: string;
}

export function createDocker({
  directory,
  socketPath,
  input,
  apiVersion = "newest",
}: DockerOptions): Docker {
  const env = {
    // Ignores the user's configuration, contexts and credentials.
    DOCKER_CONFIG: join(directory, "docker-config"),
    DOCKER_CONTEXT: undefined,
    DOCKER_HOST: `unix://${socketPath}`,
    DOCKER_API_VERSION: apiVersion === "newest" ? undefined : apiVersion,
  };
  const start = (...args: string[]): RunningCommand => startCommand("docker", args, { env, input });
  return {
    start,
    result: (...args) => start(...args).result,
    run: async (...args) => {
      const { code, stdout, stderr } = await start(...args).result;
      if (code !== 0) throw new Error(`docker ${args.join(" ")} failed (${code}): ${stderr}`);
      return stdout;
    },
  };
}

/** Returns the lines of a command's output that are not empty. */
export function lines(text: string): string[] {
  return text.split("\n").filter((line) => line !== "");
}
