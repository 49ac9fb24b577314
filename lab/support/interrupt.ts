import { abortWithNpm } from "../../apps/swarm-node/src/processes/abort-with-npm.ts";

/**
 * Returns a signal that aborts at Ctrl-C, SIGTERM, SIGHUP, or the end of npm. The process
 * continues, and can clean up.
 */
export async function watchInterrupts(): Promise<AbortSignal> {
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => interrupted.abort());
  }
  await abortWithNpm(interrupted);
  return interrupted.signal;
}
