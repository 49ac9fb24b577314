// A new process of `swarm-node` costs ten times as much as these functions. A test needs such a
// process only for standard input, signals, and the commands that pass on an exit code: `exec`,
// `once`, `job run` and `job history`.
import { isClientError } from "@waggle/client";
import { isUnanswered } from "@waggle/client/internal";
import type { CommandResult, LocalNode } from "@waggle/local-swarm/testing";
import { CommanderError } from "commander";
import { createProgram } from "../../src/cli/program.ts";
import { describeError } from "../../src/io/output.ts";

const TIMEOUT_MS = 90_000;

/**
 * Runs a command of `swarm-node` for this node, in the process of the test. The code is 1 if the
 * command fails.
 * @throws if the usage is wrong, or the node does not answer.
 */
export async function tryInProcess(
  node: LocalNode,
  args: readonly string[],
): Promise<CommandResult> {
  const result = { code: 0, stdout: "", stderr: "" };
  const deadline = AbortSignal.timeout(TIMEOUT_MS);
  const program = createProgram({
    out: (text) => (result.stdout += text),
    err: (text) => (result.stderr += text),
    env: process.env,
    signal: deadline,
  });
  try {
    await program.parseAsync([`--data-dir=${node.dataDirectory}`, ...args], { from: "user" });
  } catch (error) {
    if (error instanceof CommanderError || (isClientError(error) && isUnanswered(error))) {
      throw error;
    }
    result.code = 1;
    result.stderr += `swarm-node: ${describeError(error)}\n`;
  }
  // A command that waits takes the signal for Ctrl-C, and ends without an error.
  if (deadline.aborted) {
    throw new Error(`${args.join(" ")} took longer than ${TIMEOUT_MS} ms: ${result.stderr}`);
  }
  return result;
}

/** Returns the output of a command that must succeed. */
export async function runInProcess(node: LocalNode, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await tryInProcess(node, args);
  if (code !== 0) throw new Error(`swarm-node ${args.join(" ")} failed: ${stdout}${stderr}`);
  return stdout;
}
