import { execFile, type ExecException } from "node:child_process";
import { promisify } from "node:util";
import type { Deployment } from "./deployment.ts";
import { GIT_OUTPUT_BYTES_MAX } from "./limits.ts";

/** The output of a `git` command. `problem` is the reason if it failed. */
export interface GitResult {
  readonly output: string;
  readonly problem?: string;
}

type GitFailure = ExecException & { readonly stdout?: string; readonly stderr?: string };

/** Runs `git` with the words of `command`. Never rejects. */
export async function runGit(
  { env, signal }: Pick<Deployment, "env" | "signal">,
  command: string | readonly string[],
  { cwd, timeout }: { readonly cwd: string; readonly timeout: number },
): Promise<GitResult> {
  const options = {
    cwd,
    // Errors in English, no lock that would disturb the user's own commands, and no network.
    env: { ...env, LC_ALL: "C", GIT_OPTIONAL_LOCKS: "0", GIT_NO_LAZY_FETCH: "1" },
    signal,
    timeout,
    maxBuffer: GIT_OUTPUT_BYTES_MAX,
    killSignal: "SIGKILL",
  } as const;
  const words = typeof command === "string" ? command.split(" ") : command;
  try {
    const { stdout } = await promisify(execFile)("git", words, options);
    return { output: stdout };
  } catch (error) {
    // Some errors of the start have no output.
    const { stdout = "", stderr = "", message, killed } = error as GitFailure;
    const late = `git did not answer within ${timeout / 1_000} s`;
    const [reason = ""] = (stderr || message).split("\n");
    return { output: stdout, problem: killed === true ? late : reason };
  }
}
