import { execFile } from "node:child_process";
import { KILL_TIMEOUT_MS } from "../limits.ts";

/** Options of {@link runProgram}. */
export interface ProgramOptions {
  /** The program is killed after this time. */
  readonly timeoutMs: number;
  /** Default: nothing. */
  readonly input?: string;
  /** Default: the environment of this process. */
  readonly env?: NodeJS.ProcessEnv;
}

/** A program could not start, or has failed. The message has its name, and what it has reported. */
export class ProgramError extends Error {
  override readonly name = "ProgramError";
  /** `undefined` if the program could not start, or if a signal has ended it. */
  readonly exitCode: number | undefined;
  /** What the program has printed before it failed. */
  readonly output: string;

  constructor(message: string, output: string, cause: Error) {
    super(message, { cause });
    this.exitCode = "code" in cause && typeof cause.code === "number" ? cause.code : undefined;
    this.output = output;
  }
}

/** A program was killed at its deadline. It may have done a part of its work. */
export class ProgramTimeoutError extends Error {
  override readonly name = "ProgramTimeoutError";

  constructor(program: string, timeoutMs: number) {
    super(
      `${program} did not end within ${timeoutMs / 1_000} s, and was killed. Check the disks and the load of this machine`,
    );
  }
}

/**
 * Runs a program to its end, and resolves to its output. Use `spawn` instead if the output is
 * large, or is a stream.
 * @throws ProgramError, ProgramTimeoutError
 */
export function runProgram(
  program: string,
  args: readonly string[],
  { timeoutMs, input = "", env }: ProgramOptions,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, { env }, (error, output, errors) => {
      clearTimeout(timer);
      if (error === null) resolve(output);
      else if (isLate) reject(new ProgramTimeoutError(program, timeoutMs));
      else reject(new ProgramError(`${program}: ${errors.trim() || error.message}`, output, error));
    });
    // The pipe breaks if the program ends early. The program's own error says more, so this one is
    // ignored.
    child.stdin?.on("error", () => undefined).end(input);

    let isLate = false;
    let timer = setTimeout(kill, timeoutMs);

    /**
     * The option `timeout` of `execFile` is no deadline: it waits forever for a program that does
     * not end.
     */
    function kill(): void {
      isLate = true;
      child.kill("SIGKILL");
      timer = setTimeout(giveUp, KILL_TIMEOUT_MS);
    }

    /**
     * Stops waiting. A process blocked on a broken disk cannot be killed, and its children may keep
     * the pipes open.
     */
    function giveUp(): void {
      child.stdout?.destroy();
      child.stderr?.destroy();
      child.unref();
      reject(new ProgramTimeoutError(program, timeoutMs));
    }
  });
}
