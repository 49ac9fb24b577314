import { connect } from "node:net";
import type { Address } from "@waggle/transport";
import { DIAL_TIMEOUT_MS } from "../limits.ts";

/** Opens a TCP connection and closes it. Returns why that failed, such as `ECONNREFUSED`, or `undefined`. */
export function connectError({ host, port }: Address): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: DIAL_TIMEOUT_MS });
    const end = (error: string | undefined): void => {
      socket.destroy();
      resolve(error);
    };
    socket.once("connect", () => end(undefined));
    socket.once("timeout", () => end("ETIMEDOUT"));
    socket.on("error", (error: NodeJS.ErrnoException) => end(error.code ?? error.message));
  });
}
