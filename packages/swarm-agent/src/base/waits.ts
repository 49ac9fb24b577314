import { onAbort } from "@waggle/swarm-state/internal";

/** Resolves when `signal` is aborted. Never rejects. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => void onAbort(signal, resolve));
}
