import { createConnection } from "node:net";
import type { Address } from "@waggle/transport";
import { DOCTOR_PROBE_TIMEOUT_MS } from "../limits.ts";

/** Opens a TCP connection and closes it. Resolves to the reason of a failure, or to "". */
export function tryConnect({ host, port }: Address): Promise<string> {
  const socket = createConnection({ host, port, timeout: DOCTOR_PROBE_TIMEOUT_MS });
  return new Promise<string>((resolve) => {
    socket.once("connect", () => resolve(""));
    // If this process was stalled, the response may already be pending.
    socket.once("timeout", () => setImmediate(resolve, "no answer"));
    socket.once("error", ({ code = "error" }: NodeJS.ErrnoException) => resolve(code));
  }).finally(() => socket.destroy());
}
