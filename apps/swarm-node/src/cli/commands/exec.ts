import { once } from "node:events";
import { isatty } from "node:tty";
import { InvalidArgumentError } from "commander";
import { type Client, ClientError, type Exec, isClientError } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { readCommandLine, withValue } from "../arguments.ts";
import type { CliCommand } from "../context.ts";
import { readIndex, findExecTargets } from "../project-services.ts";

interface ExecFlags {
  readonly interactive: boolean;
  readonly tty: boolean;
  readonly detach: boolean;
  readonly env: readonly string[];
  readonly workdir?: string;
  readonly user?: string;
}

interface ExecOptions extends Omit<ExecFlags, "tty"> {
  readonly tty?: boolean;
  readonly index?: number;
}

const INTERRUPTED_EXIT_CODE = 130;

/** `swarm-node exec` */
export function addExecCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "exec",
      "run a command in a running task. Works on any node, and exits with the command's exit code",
    )
    .argument(
      "<task>",
      "a service (selects its first running task), SERVICE.SLOT, SERVICE.HOSTNAME for a" +
        " global service, a task ID, or an ID prefix of at least 6 characters",
    )
    .argument("<command...>", "the program and its arguments")
    .flag("-i, --interactive", "attach standard input (default for a service)")
    .option("-t, --tty", "allocate a pseudo-TTY (default for a service, in a terminal)")
    .option("-T, --no-tty", "do not allocate a pseudo-TTY")
    .option("--index <number>", "replica number", readIndex)
    .flag("-d, --detach", "do not wait for the command")
    .listOption("-e, --env <NAME=value>", "set an environment variable (repeatable)", (entry) => [
      withValue(entry, io.env),
    ])
    .option("-w, --workdir <path>", "working directory (default: same as the task)")
    .option("-u, --user <user[:group]>", "user (default: same as the task)")
    .passThroughOptions()
    .hook("preAction", ({ args }) => void readCommandLine(args.slice(1), "the task"))
    .clientAction(async (client, name: string, words: string[], options: ExecOptions) => {
      const argv = readCommandLine(words, "the task");
      const [task] = (await findExecTargets(client, name, options.index)) ?? [];
      const flags =
        task === undefined ? { ...options, tty: options.tty === true } : asCompose(options);
      process.exitCode = await runExec(
        { client, signal: io.signal },
        task?.ID ?? name,
        argv,
        flags,
      );
    });
}

/**
 * Applies Compose's defaults for a service name: attach stdin, and allocate a TTY in a terminal.
 */
function asCompose(options: ExecOptions): ExecFlags {
  const { detach, interactive, tty = !detach && isatty(0) && isatty(1) } = options;
  return { ...options, tty, interactive: interactive || !tty || isatty(0) };
}

/** Runs a command in a task with the streams of this process. Resolves to its exit code. */
async function runExec(
  { client, signal }: { readonly client: Client; readonly signal: AbortSignal },
  task: string,
  argv: readonly string[],
  flags: ExecFlags,
): Promise<number> {
  const { tty, interactive, detach, env, user, workdir } = flags;
  const { stdin, stdout } = process;
  if (tty && interactive && !detach && !stdin.isTTY) {
    throw new InvalidArgumentError("the input is not a terminal: omit --tty.");
  }
  const config = { Cmd: argv, Env: env, User: user, WorkingDir: workdir, Tty: tty };
  try {
    if (detach) {
      await client.execDetached(task, config);
      return 0;
    }
    const ConsoleSize = tty && stdout.isTTY ? ([stdout.rows, stdout.columns] as const) : undefined;
    const attached = { ...config, AttachStdin: interactive, ConsoleSize };
    const exec = await client.exec(task, attached, { signal });
    await copyStreams(exec, flags);
    return await exec.exitCode();
  } catch (error) {
    if (signal.aborted) return INTERRUPTED_EXIT_CODE;
    throw await withAdvice(error, client);
  }
}

/**
 * Adds advice to an error. A name that matches no task is passed to the Docker Engine, whose error
 * mentions only containers.
 */
async function withAdvice(error: unknown, client: Client): Promise<unknown> {
  if (!isClientError(error) || error.code !== "refused") return error;
  const isManager = (await client.info()).Swarm.ControlAvailable;
  if (isManager && error.reason !== "no-such-container") return error;
  const advice = isManager
    ? "Name a service or a running task. `swarm-node service ls` lists the services."
    : "Tasks can be reached only through a manager.";
  const { status, reason } = error;
  return new ClientError("refused", `${error.message}\n${advice}`, {
    status,
    reason,
    cause: error,
  });
}

async function copyStreams(exec: Exec, { tty, interactive }: ExecFlags): Promise<void> {
  const { stdin, stdout } = process;
  // Resizing fails if the command has just exited.
  const resize = (): void => void exec.resize(stdout.rows, stdout.columns).catch(() => undefined);
  if (tty) stdout.on("resize", resize);
  if (tty && interactive) stdin.setRawMode(true);
  if (interactive) stdin.pipe(exec.stdin);
  try {
    for await (const { stream, data } of exec.output) {
      if (!process[stream].write(data)) await once(process[stream], "drain");
    }
  } catch {
    // The caller checks whether the command has exited.
  } finally {
    stdout.off("resize", resize);
    if (tty && interactive) stdin.setRawMode(false);
    if (interactive) stdin.destroy();
  }
}
