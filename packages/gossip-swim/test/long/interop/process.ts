import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";

/** A process that was started for a test, and ends with it. */
export interface TestProcess {
  /** What it printed so far, a line each. */
  readonly lines: readonly string[];
  /** Waits for a line that the test is looking for; fails when the process ends without it. */
  waitFor(isWanted: (line: string) => boolean): Promise<string>;
  write(line: string): void;
  /** Halts it, or lets it continue. */
  signal(signal: "SIGSTOP" | "SIGCONT"): void;
  /** The exit status once it has ended, or null when a signal ended it. */
  readonly ended: Promise<number | null>;
  /** Sends a signal, and waits for the end. */
  end(signal: "SIGINT" | "SIGKILL"): Promise<number | null>;
}

export function startProcess(command: string, args: readonly string[]): TestProcess {
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "pipe"] });
  const ended = once(child, "close").then(() => child.exitCode);
  const lines: string[] = [];
  const waiting = new Set<() => void>();
  const wake = (): void => waiting.forEach((look) => look());
  for (const output of [child.stdout, child.stderr]) {
    createInterface({ input: output }).on("line", (line) => {
      lines.push(line);
      wake();
    });
  }
  // Before the test looks at it, a failure is nobody's.
  ended.then(wake, wake);
  const end = async (signal: "SIGINT" | "SIGKILL"): Promise<number | null> => {
    child.kill(signal);
    return await ended;
  };
  onTestFinished(async () => {
    await end("SIGKILL").catch(() => undefined);
  });
  return {
    lines,
    ended,
    end,
    write: (line) => child.stdin.write(`${line}\n`),
    signal: (signal) => child.kill(signal),
    waitFor: async (isWanted) =>
      await new Promise<string>((resolve, reject) => {
        const look = (): void => {
          const line = lines.find(isWanted);
          if (line !== undefined) resolve(line);
          else if (child.exitCode !== null || child.pid === undefined) {
            reject(new Error(`${command} ended:\n${lines.join("\n")}`));
          } else return;
          waiting.delete(look);
        };
        waiting.add(look);
        look();
      }),
  };
}
