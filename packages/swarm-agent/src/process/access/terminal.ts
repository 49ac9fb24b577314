import type { Readable } from "node:stream";
import { TaskAccessError, type TerminalSize } from "@waggle/swarm-state";
import { PROGRAM_TIMEOUT_MS } from "../../limits.ts";
import { runProgram } from "../../system/run-program.ts";
import { resolveCommand } from "../command.ts";
import { PATH_DEFAULT } from "../environment.ts";
import type { Invocation } from "../invocation.ts";
import { quote } from "../shell.ts";

/**
 * The file descriptor on which the command of {@link inTerminal} reports the path of its terminal.
 */
export const TERMINAL_NAME_FD = 3;

/**
 * Wraps a command in `script` of util-linux, which gives it a terminal and a session. Node has no
 * terminals of its own.
 * @throws TaskAccessError `unimplemented` on nodes without that program.
 */
export async function inTerminal(
  { argv, env, ...rest }: Invocation,
  size: TerminalSize | undefined,
): Promise<Invocation> {
  const { script, stty, tty, chown } = await findPrograms();
  const { SHELL: shell } = env;
  const { uid } = rest;
  const line = [
    ...(size === undefined ? [] : [quote(stty, ...sizeArguments(size))]),
    // Otherwise the user could not open `/dev/stdout`.
    ...(uid === undefined ? [] : [`${quote(chown, String(uid))} /dev/stdin`]),
    `${quote(tty)} >&${TERMINAL_NAME_FD}`,
    shell === undefined ? "unset SHELL" : `SHELL=${quote(shell)}`,
    `exec ${quote(...argv)} ${TERMINAL_NAME_FD}>&-`,
  ].join("; ");
  return {
    argv: [script, "--quiet", "--return", "--command", line, "/dev/null"],
    // `script` runs the line with this shell.
    env: { TERM: "xterm", ...env, SHELL: "/bin/sh" },
    ...rest,
  };
}

/** Resolves to the path of the terminal, or to "" if the command ended before it had one. */
export function readTerminalName(stream: Readable): Promise<string> {
  return new Promise((resolve) => {
    let line = "";
    stream.setEncoding("utf8").on("data", (text: string) => {
      line += text;
      if (line.endsWith("\n")) resolve(line.trim());
    });
    stream.once("close", () => resolve("")).on("error", () => resolve(""));
  });
}

/** Resizes a terminal. The kernel then sends SIGWINCH to the command. */
export async function resizeTerminal(name: string, size: TerminalSize): Promise<void> {
  const args = ["-F", name, ...sizeArguments(size)];
  // It fails if the command has just ended.
  await runProgram("stty", args, { timeoutMs: PROGRAM_TIMEOUT_MS }).catch(() => undefined);
}

function sizeArguments({ rows, columns }: TerminalSize): readonly string[] {
  return ["rows", String(rows), "cols", String(columns)];
}

async function findPrograms(): Promise<Record<"script" | "stty" | "tty" | "chown", string>> {
  const find = (program: string): Promise<string> =>
    resolveCommand(program, "/", process.env["PATH"] ?? PATH_DEFAULT);
  try {
    const script = await find("script");
    // The `script` of BusyBox and macOS takes different options, and fails this check.
    await runProgram(script, ["--version"], { timeoutMs: PROGRAM_TIMEOUT_MS });
    return { script, stty: await find("stty"), tty: await find("tty"), chown: await find("chown") };
  } catch (cause) {
    throw new TaskAccessError(
      "unimplemented",
      "a terminal for a process needs a node on Linux with the program script of util-linux: install it, or omit -t",
      { cause },
    );
  }
}
