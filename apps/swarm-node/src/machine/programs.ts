import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { MACHINE_WAIT_MS } from "../limits.ts";

/** Runs a program of the system. Resolves to its output, or to `undefined` if it fails or does not exist. */
export function tryProgram(file: string, ...args: readonly string[]): Promise<string | undefined> {
  const env = { ...process.env, PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin` };
  return promisify(execFile)(file, args, { env, timeout: MACHINE_WAIT_MS }).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}
