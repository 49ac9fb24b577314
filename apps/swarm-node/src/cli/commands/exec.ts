import { once } from "node:events";
import { InvalidArgumentError } from "commander";
import { type Client, ClientError, type Exec, isClientError } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { readCommandLine, withValue } from "../arguments.ts";
import type { CliCommand } from "../context.ts";

interface ExecFlags {
  readonly interactive: boolean;
  readonly tty: boolean;
  readonly detach: boolean;
  readonly env: readonly string[];
  readonly workdir?: string;
  readonly user?: string;
}

const INTERRUPTED_EXIT_CODE = 130;

/** `swarm-node exec` */
export function addExecCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand("exec", "run a command in a task on any node, and exit with its exit code")
    .argument(
      "<task>",
      "SERVICE.SLOT, SERVICE.HOSTNAME in a global service, the task's id, or at least 6 characters of its start",
    )
    .argument("<command...>", "the program and its arguments")
    .flag("-i, --interactive", "pass standard input on")
    .flag("-t, --tty", "give the command a terminal")
    .flag("-d, --detach", "do not wait for the command")
    .listOption(
      "-e, --env <NAME=value>",
      "set an environment variable; can be repeated",
      (entry) => [withValue(entry, io.env)],
    )
    .option("-w, --workdir <path>", "working directory (default: that of the task)")
    .option("-u, --user <user[:group]>", "user (default: that of the task)")
    .passThroughOptions()
    .hook("preAction", ({ args }) => void readCommandLine(args.slice(1), "the task"))
    .clientAction(async (client, task: string, words: string[], flags: ExecFlags) => {
      const argv = readCommandLine(words, "the task");
      process.exitCode = await runExec({ client, signal: io.signal }, task, argv, flags);
    });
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
  if (tty && interactive && !detach && !stdin.isTTY)
    throw new InvalidArgumentError("the input is not a terminal: omit --tty.");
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
    throw await withAdvice(error, client, task);
  }
}

/** A name that is no task goes to the Docker Engine, so the error is about containers. */
async function withAdvice(error: unknown, client: Client, task: string): Promise<unknown> {
  if (!isClientError(error) || error.code !== "refused") return error;
  const isManager = (await client.info()).Swarm.ControlAvailable;
  if (isManager && error.message !== `No such container: ${task}`) return error;
  const advice = isManager
    ? "Name a running task, such as web.1. `swarm-node service ps SERVICE` lists them."
    : "Tasks can be reached only through a manager.";
  const { status } = error;
  return new ClientError("refused", `${error.message}\n${advice}`, { status, cause: error });
}

async function copyStreams(exec: Exec, { tty, interactive }: ExecFlags): Promise<void> {
  const { stdin, stdout } = process;
  // It fails if the command has just ended.
  const resize = (): void => void exec.resize(stdout.rows, stdout.columns).catch(() => undefined);
  if (tty) stdout.on("resize", resize);
  if (tty && interactive) stdin.setRawMode(true);
  if (interactive) stdin.pipe(exec.stdin);
  try {
    for await (const { stream, data } of exec.output)
      if (!process[stream].write(data)) await once(process[stream], "drain");
  } catch {
    // The caller asks whether the command has ended.
  } finally {
    stdout.off("resize", resize);
    if (tty && interactive) stdin.setRawMode(false);
    if (interactive) stdin.destroy();
  }
}
