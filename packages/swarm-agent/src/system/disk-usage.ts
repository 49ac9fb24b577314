import { ProgramError, runProgram } from "./run-program.ts";

/**
 * The bytes that these absolute paths take, without the disks below them. `undefined` if none could
 * be counted.
 */
export async function diskUsage(
  paths: readonly string[],
  timeoutMs: number,
): Promise<number | undefined> {
  // `du` fails if a file vanishes meanwhile, and still prints the sums.
  const output = await runProgram("du", ["-skxH", ...paths], { timeoutMs }).catch(
    (error: unknown) => (error instanceof ProgramError ? error.output : ""),
  );
  return output
    .match(/^\d+(?=\t)/gm)
    ?.reduce((sum, kibibytes) => sum + Number(kibibytes) * 1024, 0);
}
