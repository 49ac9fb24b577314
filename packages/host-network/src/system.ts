import { execFile, spawn } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { PROGRAM_TIMEOUT_MS } from "./limits.ts";

/** Result of a program. */
export interface ProgramResult {
  /** `undefined` if the program could not start or was ended by a signal. */
  readonly exitCode: number | undefined;
  readonly output: string;
  readonly errors: string;
}

/** A running program that reads commands from its standard input. */
export interface RunningProgram {
  write(text: string): void;
  /** Closes its standard input, which ends the program. */
  close(): void;
  /** Ends a program that does not respond. Optional. */
  kill?(): void;
}

/**
 * What this package uses of the host: the programs of `iproute2`, `nftables`, `iptables` and
 * `conntrack`, and `/proc/sys`.
 */
export interface HostSystem {
  /** Runs a program and waits for its end. Never rejects. */
  run(program: string, args: readonly string[], input?: string): Promise<ProgramResult>;
  /** Starts a program. `onOutput` gets its output, including errors. `onEnd` is called once. */
  start(
    program: string,
    args: readonly string[],
    handlers: { readonly onOutput: (text: string) => void; readonly onEnd: () => void },
  ): RunningProgram;
  /** Reads a file below `/proc/sys`, without the line break. `undefined` if it does not exist. */
  readSetting(path: string): Promise<string | undefined>;
  writeSetting(path: string, value: string): Promise<void>;
}

/** Uses this machine, in the network namespace of this process. */
export function createHostSystem(): HostSystem {
  return {
    run: runProgram,
    start: startProgram,
    readSetting: (path) =>
      readFile(`/proc/sys/${path}`, "utf8").then(
        (text) => text.trim(),
        () => undefined,
      ),
    writeSetting: (path, value) => writeFile(`/proc/sys/${path}`, value),
  };
}

/** Enough for the listings of the largest possible state. */
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;

// Prevents translated messages, since they are parsed.
const env = { ...process.env, LC_ALL: "C" };

function runProgram(program: string, args: readonly string[], input = ""): Promise<ProgramResult> {
  const result = new Promise<ProgramResult>((resolve) => {
    const child = execFile(
      program,
      [...args],
      { env, maxBuffer: OUTPUT_BYTES_MAX, timeout: PROGRAM_TIMEOUT_MS, killSignal: "SIGKILL" },
      (error, output, errors) => {
        const code = error === null ? 0 : error.code;
        resolve({
          exitCode: typeof code === "number" ? code : undefined,
          output,
          errors: errors === "" && error !== null ? error.message : errors,
        });
      },
    );
    // Ignore the broken pipe if the program ends early: its own error is in the result.
    child.stdin?.on("error", () => undefined).end(input);
  });
  // `execFile` throws some errors of the start instead of passing them to its callback.
  return result.catch((error: unknown) => ({
    exitCode: undefined,
    output: "",
    errors: String(error),
  }));
}

function startProgram(
  program: string,
  args: readonly string[],
  { onOutput, onEnd }: Parameters<HostSystem["start"]>[2],
): RunningProgram {
  // A single pipe keeps the order of output and errors.
  const child = spawn("sh", ["-c", 'exec "$0" "$@" 2>&1', program, ...args], {
    // `nft -i` would keep all commands in a file in the home folder, and read it at each start.
    env: { ...env, HOME: "/dev/null" },
    stdio: ["pipe", "pipe", "ignore"],
  });
  let hasEnded = false;
  const end = (): void => {
    if (hasEnded) return;
    hasEnded = true;
    onEnd();
  };
  child.stdin.on("error", () => undefined);
  child.stdout.setEncoding("utf8").on("data", onOutput);
  child.on("error", end).on("close", end);
  return {
    write: (text) => void child.stdin.write(text),
    close: () => void child.stdin.end(),
    kill: () => void child.kill("SIGKILL"),
  };
}
