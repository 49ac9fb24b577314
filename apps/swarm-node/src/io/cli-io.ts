import { userInfo } from "node:os";
import { join } from "node:path";
import { isRoot } from "@waggle/node/internal";
import { InvalidArgumentError } from "commander";
import { SYSTEM_DATA_DIRECTORY } from "@waggle/node/internal/host";
import type { TerminalSize } from "./live-lines.ts";
import { oneLine, renderJson, useCliTerms } from "./output.ts";
import type { TableOptions } from "./table.ts";

/** Streams and environment of the command line. Tests pass their own. */
export interface CliIo {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Which of the two streams are terminals. Default: neither. */
  readonly terminals?: { readonly out: boolean; readonly err: boolean };
  /** Present if both streams go to a terminal in which lines can be redrawn. */
  readonly terminalSize?: (() => TerminalSize) | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Prompts for confirmation. Absent without a terminal. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
}

/** Reads an environment variable. An empty one counts as unset. */
export function variable(env: CliIo["env"], name: string): string | undefined {
  return env[name] === "" ? undefined : env[name];
}

export type Format = "table" | "json";

export interface FormatOptions extends TableOptions {
  readonly format: Format;
}

/** Prints data as text or as JSON. */
export function print<T>(
  data: T,
  render: (data: T, options: TableOptions) => string,
  options: FormatOptions,
  io: Pick<CliIo, "out">,
): void {
  io.out(options.format === "json" ? renderJson(data) : render(data, options));
}

/** Prints the id of a new object. */
export function printCreated(
  { ID, Warnings = [] }: { readonly ID: string; readonly Warnings?: readonly string[] },
  options: FormatOptions,
  io: CliIo,
): void {
  printWarnings(Warnings, io);
  print({ ID, Warnings }, () => `${ID}\n`, options, io);
}

export function printWarnings(warnings: readonly string[], io: CliIo): void {
  for (const warning of warnings) io.err(`${useCliTerms(warning)}\n`);
}

/**
 * Returns a function that prints a line to standard error. It repeats the last line at most every
 * ten seconds.
 */
export function progressLines({ err }: Pick<CliIo, "err">): (line: string) => void {
  let last = { line: "", atMs: 0 };
  return (line) => {
    if (line === last.line && Date.now() - last.atMs < 10_000) return;
    last = { line, atMs: Date.now() };
    err(`${oneLine(line)}\n`);
  };
}

/**
 * For `catch`: after Ctrl-C, replaces the error by a message about what continues in the
 * background.
 */
export function explainInterrupt({ signal }: CliIo, message: string): (cause: unknown) => never {
  return (cause) => {
    throw signal.aborted ? new Error(message, { cause }) : cause;
  };
}

/**
 * Asks before an operation that needs `--yes` without a terminal.
 * @throws if there is no terminal, or the user declines.
 */
export async function confirmStart(
  io: Pick<CliIo, "confirm">,
  operation: string,
  question: string,
): Promise<void> {
  if (io.confirm === undefined) {
    throw new InvalidArgumentError(
      `there is no terminal to confirm the ${operation}. Nothing changed. Add --yes to start it.`,
    );
  }
  if (await io.confirm(question)) return;
  throw new Error(`the ${operation} was not started. Nothing changed.`);
}

/**
 * The default data directory: a system directory for root, one in the home directory for other
 * users.
 * @throws InvalidArgumentError for a user without a home directory.
 */
export function defaultDataDirectory(env: CliIo["env"]): string {
  const named = variable(env, "WAGGLE_DATA_DIR");
  if (named !== undefined) return named;
  if (isRoot()) return SYSTEM_DATA_DIRECTORY;
  const data = variable(env, "XDG_DATA_HOME") ?? join(homeDirectory(env), ".local", "share");
  return join(data, "waggle");
}

function homeDirectory(env: CliIo["env"]): string {
  const named = variable(env, "HOME");
  if (named !== undefined) return named;
  try {
    return userInfo().homedir;
  } catch {
    // Users of containers often have no entry in /etc/passwd.
    throw new InvalidArgumentError(
      "there is no directory for the node's data, because this user has no home directory: set HOME, or use --data-dir.",
    );
  }
}
