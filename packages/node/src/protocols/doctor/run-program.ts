import { execFile } from "node:child_process";
import { codeOf } from "../../base/errors.ts";
import { DOCTOR_PROGRAM_TIMEOUT_MS } from "../limits.ts";

/** Resolves to the output of a program. @throws an error with the first line of its stderr. */
export function runProgram(
  program: string,
  args: readonly string[],
  input = "",
  timeout: number = DOCTOR_PROGRAM_TIMEOUT_MS,
): Promise<string> {
  const options = { timeout, maxBuffer: 64 * 1024 * 1024 };
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, options, (error, output, errors) => {
      const late = error?.killed === true ? `no answer within ${timeout / 1_000} s` : "";
      const [reason] = (late || errors.trim() || (error?.message ?? "")).split("\n");
      if (error === null) resolve(output);
      else reject(new Error(`${program}: ${reason}`, { cause: error }));
    });
    // Ignore the broken pipe if the program ends early: its own error is reported above.
    child.stdin?.on("error", () => undefined).end(input);
  });
}

/** Whether an error of `runProgram` means that the program is not installed. */
export function isMissingProgram(error: unknown): boolean {
  return error instanceof Error && codeOf(error.cause) === "ENOENT";
}
