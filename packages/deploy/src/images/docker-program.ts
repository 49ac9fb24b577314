import { execFile } from "node:child_process";
import type { CliIo } from "../../../../apps/swarm-node/src/io/cli-io.ts";
import { DOCKER_ANSWER_TIMEOUT_MS } from "../../../../apps/swarm-node/src/limits.ts";

/** The output of `docker` or one of its helpers. Undefined if it is not installed, fails, or takes too long. */
export function askProgram(
  [program, ...args]: readonly [string, ...string[]],
  env: CliIo["env"],
  input = "",
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const options = { env, timeout: DOCKER_ANSWER_TIMEOUT_MS };
    const child = execFile(program, args, options, (error, output) =>
      resolve(error === null ? output : undefined),
    );
    child.stdin?.on("error", () => undefined).end(input);
  });
}
