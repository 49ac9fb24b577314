import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { onAbort } from "@waggle/swarm-state/internal";

/**
 * Starts a helper program in `/`, and kills it when `signal` is aborted. Resolves before any later event of the child.
 *
 * The option `signal` of `spawn` is not used: it emits an error at any time, which ends the node if there is no listener yet.
 * @throws the system's error, or the reason of `signal`.
 */
export async function startHelper(
  [program = "", ...args]: readonly string[],
  { env, signal }: { readonly env: NodeJS.ProcessEnv; readonly signal: AbortSignal },
): Promise<ChildProcessWithoutNullStreams> {
  signal.throwIfAborted();
  const child = spawn(program, args, { cwd: "/", env });
  // A failed start is thrown below. Later errors are failed kills.
  child.on("error", () => undefined);
  // Without free file descriptors, the child has no streams.
  await once(child, "spawn");
  // The event `close` reports why the program does not read.
  child.stdin.on("error", () => undefined);
  const release = onAbort(signal, () => child.kill("SIGKILL"));
  child.once("exit", release);
  return child;
}
