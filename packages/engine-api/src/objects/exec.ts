import type { ExecCommand, TerminalSize } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type Codec, invalidJson, type Reader } from "../json/codec.ts";
import { field, record } from "../json/record.ts";
import { count, flag, list, text, texts } from "../json/values.ts";

const TERMINAL_CHARS_MAX = 0xffff;

/** `[rows, columns]`. */
export const consoleSize: Codec<TerminalSize | undefined> = {
  read: (json, path) => {
    const [rows = 0, columns = 0] = list(count).read(json, path);
    if (Math.max(rows, columns) > TERMINAL_CHARS_MAX) throw invalidJson(path, "a terminal's size");
    return rows === 0 && columns === 0 ? undefined : { rows, columns };
  },
  write: (size) => size && [size.rows, size.columns],
};

const execConfig = record<ExecCommand & { readonly detachKeys: string }>("ExecConfig", {
  fields: {
    argv: field("Cmd", texts),
    env: field("Env", texts),
    user: field("User", text),
    dir: field("WorkingDir", text),
    tty: field("Tty", flag),
    size: field("ConsoleSize", consoleSize),
    stdin: field("AttachStdin", flag),
    stdout: field("AttachStdout", flag),
    stderr: field("AttachStderr", flag),
    privileged: field("Privileged", flag),
    // The docker command watches for these keys itself, and then closes the connection.
    detachKeys: field("DetachKeys", text),
  },
  // `Detach` takes effect only in the request that starts the command.
  settled: { Detach: { values: [false, true] } },
});

/** The request that starts a command. */
export interface ExecStart {
  readonly detach: boolean;
  /** Whether the client reads the output without frames. */
  readonly tty: boolean;
  readonly size?: TerminalSize | undefined;
}

export const execStart: Reader<ExecStart> = record<ExecStart>("ExecStartConfig", {
  fields: {
    detach: field("Detach", flag),
    tty: field("Tty", flag),
    size: field("ConsoleSize", consoleSize),
  },
});

/** @throws EngineApiError 400 */
export function readExecCommand(json: unknown): ExecCommand {
  const command = execConfig.read(json, "");
  if (command.argv.length === 0) throw new EngineApiError(400, "No exec command specified");
  if (command.dir !== "" && !command.dir.startsWith("/")) {
    throw new EngineApiError(
      400,
      `the working directory "${command.dir}" must be an absolute path`,
    );
  }
  return command;
}

/** The parameters `h` and `w`. @throws EngineApiError 400 */
export function readTerminalSize(query: URLSearchParams): TerminalSize {
  const parameter = (name: string): number => {
    const given = query.get(name) ?? "";
    if (/^\d{1,5}$/.test(given) && Number(given) <= TERMINAL_CHARS_MAX) return Number(given);
    throw new EngineApiError(400, `invalid value for "${name}": ${given}`);
  };
  return { rows: parameter("h"), columns: parameter("w") };
}
