import type { Session } from "@waggle/machines";
import type { CliIo } from "./cli-io.ts";
import { readKey } from "./read-file.ts";

/** Adapts the command line's I/O for operations on the machines of a context. */
export function sessionOf(context: string, io: CliIo): Session {
  return {
    ...io,
    context,
    // Strip control characters, because parts of the line come from other machines.
    say: (line) => io.out(`${line.replaceAll(/[^\P{Cc}\n]/gu, " ")}\n`),
    askPassword: io.confirm && ((prompt) => readKey(io, prompt)),
  };
}
