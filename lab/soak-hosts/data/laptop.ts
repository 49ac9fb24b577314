import { join } from "node:path";
import { type CommandResult, startCommand } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import type { Machine } from "../machine.ts";
import type { Run } from "../run.ts";

/** Each wait of a command has a deadline, so one that takes longer is a finding. */
const COMMAND_TIMEOUT_MS = 600_000;

/**
 * The host of the people who use the swarm. It has an Engine for builds, no node, and no faults.
 */
export class Laptop {
  readonly host: Host;
  readonly #run: Run;
  readonly #program: readonly string[];
  #commands = 0;

  constructor(run: Run, host: Host, program: readonly string[]) {
    this.#run = run;
    this.host = host;
    this.#program = program;
  }

  pathOf(name: string): string {
    return join(this.host.directory, name);
  }

  /**
   * Runs a command of `swarm-node` with the present context, and writes its output to the
   * campaign's log.
   */
  async try(
    args: readonly string[],
    cwd = this.host.directory,
    killAfterMs?: number,
  ): Promise<CommandResult> {
    const run = this.#run;
    run.signal.throwIfAborted();
    const [file, ...line] = this.host.command([...this.#program, ...args]);
    const env = {
      HOME: this.host.directory,
      XDG_CONFIG_HOME: this.pathOf(".config"),
      DOCKER_CONFIG: this.pathOf(".docker"),
      DOCKER_HOST: `unix://${this.host.engineSocket}`,
    };
    const name = `command ${++this.#commands}`;
    run.note(`${name}: swarm-node ${args.join(" ")}`);
    const command = startCommand(file, line, { cwd, env, timeoutMs: COMMAND_TIMEOUT_MS });
    const end = (): void => void command.process.kill("SIGKILL");
    run.signal.addEventListener("abort", end);
    const killer = killAfterMs === undefined ? undefined : setTimeout(end, killAfterMs);
    const result = await command.result
      .catch((error: unknown) => {
        run.fail(String(error));
        throw error;
      })
      .finally(() => {
        clearTimeout(killer);
        run.signal.removeEventListener("abort", end);
      });
    run.note(`${name} ended with ${result.code}:\n${result.stdout}${result.stderr}`);
    run.signal.throwIfAborted();
    return result;
  }

  /** Resolves to the output. @throws unless the command exits with 0. */
  async run(args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.try(args);
    if (code !== 0) throw new Error(`swarm-node ${args.join(" ")} ended with ${code}: ${stderr}`);
    return stdout;
  }
}

/** The arguments of a command for the socket of a node, which has all rights. */
export function on({ node }: Machine, ...args: string[]): string[] {
  return [`--socket=${node.socketPath}`, ...args];
}
