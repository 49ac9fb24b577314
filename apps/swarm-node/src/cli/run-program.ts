import { isatty } from "node:tty";
import { type Command, CommanderError, InvalidArgumentError } from "commander";
import { isClientError } from "@waggle/client";
import { isContextError, isUnanswered } from "@waggle/client/internal";
import { codeOf } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import type { TerminalSize } from "../io/live-lines.ts";
import { describeError } from "../io/output.ts";

/** Runs a command line with the arguments, streams and signals of this process. */
export async function runProgram(createProgram: (io: CliIo) => Command): Promise<void> {
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    process.on(signal, () => interrupted.abort(signal));
  }
  process.stdout.on("error", (error) => {
    // The reader has closed the pipe, as in `swarm-node … | head`.
    if (["EPIPE", "ECONNRESET"].includes(codeOf(error))) process.exit(0);
    process.stderr.write(`swarm-node: the output is incomplete (${codeOf(error)}).\n`);
    process.exit(1);
  });
  // A message that cannot be written has nowhere to go, and must not abort the command.
  process.stderr.on("error", () => undefined);

  // With `| tee`, a redraw could erase what the other program has written meanwhile.
  const canRedraw = isatty(1) && isatty(2) && process.env["TERM"] !== "dumb";
  const program = createProgram({
    out: (text) => process.stdout.write(text),
    err: (text) => process.stderr.write(text),
    terminals: { out: isatty(1), err: isatty(2) },
    terminalSize: canRedraw ? terminalSize : undefined,
    env: process.env,
    signal: interrupted.signal,
    confirm: isatty(0) && isatty(2) ? (text) => confirm(text, interrupted.signal) : undefined,
  });
  // Exit codes: 0 success, 1 failure, 2 wrong usage, 3 the node cannot be reached. `status` adds 4.
  try {
    await program.parseAsync();
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has printed its own errors already. This one comes from a command.
      if (error instanceof InvalidArgumentError) process.stderr.write(`error: ${error.message}\n`);
      process.exitCode = error.exitCode === 0 ? 0 : 2;
    } else if (isContextError(error) && ["invalid-argument", "not-found"].includes(error.code)) {
      process.stderr.write(`error: ${error.message}\n`);
      process.exitCode = 2;
    } else {
      process.stderr.write(`swarm-node: ${describeError(error)}\n`);
      process.exitCode = isClientError(error) && isUnanswered(error) ? 3 : 1;
    }
  }
}

function terminalSize(): TerminalSize {
  // Some terminals do not report their size.
  return { columns: process.stderr.columns || 80, rows: process.stderr.rows || 24 };
}

/** Asks a question at the terminal. Only `y` and `yes` agree; Ctrl-C and Ctrl-D do not. */
export async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  const { createInterface } = await import("node:readline");
  process.stderr.write(`${question} [y/N] `);
  // The input keeps the program alive only while a question is open.
  process.stdin.ref();
  using lines = createInterface({ input: process.stdin, terminal: false, signal });
  for await (const line of lines) {
    process.stdin.unref();
    return /^y(?:es)?$/i.test(line.trim());
  }
  process.stderr.write("\n");
  return false;
}
