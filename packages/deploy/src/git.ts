import { execFile } from "node:child_process";
import { messageOf } from "@waggle/client/internal";
import type { Deployment } from "./deployment.ts";

/** The output of a `git` command. `problem` is the reason if it failed. */
export interface GitResult {
  readonly output: string;
  readonly problem?: string;
}

/** Runs `git` with the words of `command`. Never rejects. */
export function runGit(
  { env, signal }: Pick<Deployment, "env" | "signal">,
  command: string,
  { cwd, timeout }: { readonly cwd: string; readonly timeout: number },
): Promise<GitResult> {
  const options = {
    cwd,
    // Errors in English, no lock that would disturb the user's own commands, and no network.
    env: { ...env, LC_ALL: "C", GIT_OPTIONAL_LOCKS: "0", GIT_NO_LAZY_FETCH: "1" },
    signal,
    timeout,
    killSignal: "SIGKILL",
  } as const;
  const result = new Promise<GitResult>((resolve) => {
    execFile("git", command.split(" "), options, (error, output, errors) => {
      if (error === null) {
        resolve({ output });
        return;
      }
      const late = `git did not answer within ${timeout / 1_000} s`;
      const [reason = ""] = (errors || error.message).split("\n");
      resolve({ output, problem: error.killed === true ? late : reason });
    });
  });
  // `execFile` throws some errors of the start instead of passing them to its callback.
  return result.catch((error: unknown) => ({ output: "", problem: messageOf(error) }));
}
