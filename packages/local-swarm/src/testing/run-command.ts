import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

/** The exit status and the output of a command. */
export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  /** Added to the environment of this process. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** The standard input. Default: empty. */
  readonly input?: string | undefined;
  readonly cwd?: string;
  /** After this time the command is killed, and the test fails. Default 90 000. */
  readonly timeoutMs?: number;
}

/** A running command. */
export interface RunningCommand {
  readonly process: ChildProcess;
  /** The standard output until now. */
  output(): string;
  /** The standard error until now. */
  errors(): string;
  readonly result: Promise<CommandResult>;
}

const TIMEOUT_MS = 90_000;

/** Starts a command without a shell. */
export function startCommand(
  file: string,
  args: readonly string[],
  options: CommandOptions = {},
): RunningCommand {
  const { env, cwd, timeoutMs = TIMEOUT_MS } = options;
  const child = spawn(file, args, { env: { ...process.env, ...env }, cwd });
  // A command that does not read its input may end before it is written.
  child.stdin.on("error", () => undefined).end(options.input);
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const late = AbortSignal.timeout(timeoutMs);
  const result = once(child, "close", { signal: late }).then(
    ([code]) => ({ code: code as number | null, stdout, stderr }),
    (error: unknown) => {
      if (!late.aborted) throw error;
      child.kill("SIGKILL");
      throw new Error(
        `${file} ${args.join(" ")} took longer than ${timeoutMs} ms:\n${stdout}\n${stderr}`,
      );
    },
  );
  return { process: child, output: () => stdout, errors: () => stderr, result };
}
