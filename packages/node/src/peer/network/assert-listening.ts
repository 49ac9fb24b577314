import { createConnection } from "node:net";
import type { Address } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import { DIAL_TIMEOUT_MS } from "../limits.ts";

/** Connects and disconnects. @throws an error with the reason if the address cannot be reached. */
export function assertListening({ host, port }: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = createConnection({ host, port, timeout: DIAL_TIMEOUT_MS });
    socket.once("connect", () => {
      socket.destroy();
      resolve();
    });
    socket.once("timeout", () =>
      socket.destroy(new NodeError("timeout", `no answer within ${DIAL_TIMEOUT_MS / 1000} s`)),
    );
    socket.once("error", reject);
  });
}
