import { type Client, ClientError, type ClientErrorCode, isClientError } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { useCliTerms } from "../../io/output.ts";

const ADVICE: Partial<Record<ClientErrorCode, string>> = {
  stuck:
    " `swarm-node service logs` shows the output of its tasks, `service update` changes it, and `service rm` removes it.",
  "rolled-back": " `swarm-node service ps` shows why they failed.",
};

/**
 * Waits until the tasks of a service run or have completed, and prints the progress. Ctrl-C stops
 * waiting; the service is not affected.
 * @throws ClientError if an update is paused or rolled back, or if tasks cannot run without a
 *   change.
 */
export async function awaitConvergence(
  client: Client,
  serviceId: string,
  io: CliIo,
  isRollback = false,
): Promise<void> {
  const { signal } = io;
  const onProgress = (line: string): void => io.err(`${useCliTerms(line)}\n`);
  try {
    const options = { signal, timeoutMs: Infinity, isRollback, onProgress };
    const tasks = await client.services.wait(serviceId, options);
    const isComplete = tasks.some(({ Status }) => Status.State === "complete");
    io.err(`service ${isComplete ? "complete" : "converged"}\n`);
  } catch (error) {
    if (signal.aborted) io.err("stopped waiting; the swarm continues in the background\n");
    else if (!isClientError(error) || !(error.code in ADVICE)) throw error;
    else throw new ClientError(error.code, `${error.message}${ADVICE[error.code]}`);
  }
}
