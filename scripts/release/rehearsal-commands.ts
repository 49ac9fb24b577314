import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

interface RunOptions {
  readonly cwd: string;
  /** Then the program is ended. Default: no limit. */
  readonly timeoutMs?: number;
}

/** Starts programs, and ends all that still run when `stop` is called or `signal` is aborted. */
export interface Commands {
  readonly signal: AbortSignal;
  /** Resolves to what the program printed. Rejects with all of its output if it fails. */
  readonly run: (program: string, args: readonly string[], options: RunOptions) => Promise<string>;
  /** Starts a program that runs until the end. Its output goes to an open file. */
  readonly start: (
    program: string,
    args: readonly string[],
    options: RunOptions & { readonly output: number },
  ) => ChildProcess;
  readonly stop: () => Promise<void>;
}

export function createCommands(env: NodeJS.ProcessEnv, signal: AbortSignal): Commands {
  const running = new Set<ChildProcess>();

  const begin = (
    program: string,
    args: readonly string[],
    { cwd, output, timeoutMs }: RunOptions & { readonly output: "pipe" | number },
  ): ChildProcess => {
    signal.throwIfAborted();
    // A group of its own, so that the programs that it starts can be ended with it.
    const child = spawn(program, args, {
      cwd,
      env,
      timeout: timeoutMs,
      detached: true,
      stdio: ["ignore", output, output],
    });
    running.add(child);
    child.once("close", () => running.delete(child));
    return child;
  };

  const endAll = (): void => {
    for (const { pid } of running) if (pid !== undefined) process.kill(-pid, "SIGTERM");
  };
  signal.addEventListener("abort", endAll);

  return {
    signal,
    run: async (program, args, options) => {
      const child = begin(program, args, { ...options, output: "pipe" });
      let printed = "";
      let all = "";
      child.stdout?.setEncoding("utf8").on("data", (text: string) => {
        printed += text;
        all += text;
      });
      child.stderr?.setEncoding("utf8").on("data", (text: string) => (all += text));
      const [code] = (await once(child, "close")) as [number | null];
      signal.throwIfAborted();
      if (code !== 0) throw new Error(`${[program, ...args].join(" ")} failed:\n${all}`);
      return printed;
    },
    start: (program, args, options) => begin(program, args, options),
    stop: async () => {
      const ends = [...running].map((child) => once(child, "close"));
      endAll();
      await Promise.all(ends);
    },
  };
}
