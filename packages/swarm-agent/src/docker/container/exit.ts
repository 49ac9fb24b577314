import { ExecutorError } from "../../errors.ts";
import type { TaskExit } from "../../executor.ts";
import type { Container } from "../engine/container.ts";

const MEBIBYTE = 1024 * 1024;

/** Exit code and reason of a container that ended on its own. */
export function exitOf(container: Container): TaskExit {
  const { exitCode, ranOutOfMemory, memoryLimitBytes, error } = container;
  if (ranOutOfMemory) {
    const limit =
      memoryLimitBytes === 0 ? "" : ` (limit ${Math.round(memoryLimitBytes / MEBIBYTE)} MiB)`;
    return { exitCode, reason: `out of memory${limit}` };
  }
  return error === "" ? { exitCode } : { exitCode, reason: error };
}

export function stoppedFromOutside(): ExecutorError {
  return new ExecutorError("interrupted", "the container was stopped from outside the swarm");
}

export function containerRemovedError(): ExecutorError {
  return new ExecutorError("exit-unknown", "the container was removed from outside the swarm");
}

export function exitUnobservedError(): ExecutorError {
  return new ExecutorError(
    "exit-unknown",
    "the container ended while the Docker Engine did not answer, so its exit code is unknown",
    { reason: "interrupted" },
  );
}

export function disconnected(network: string): ExecutorError {
  const message = `the container was disconnected from network ${network} from outside the swarm`;
  return new ExecutorError("interrupted", message);
}

export function socketLost(): ExecutorError {
  return new ExecutorError(
    "interrupted",
    "the container's Docker socket no longer led to the node, so the task was stopped",
    { reason: "interrupted" },
  );
}
