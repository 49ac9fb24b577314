import { connect } from "node:net";
import { createSharedPorts, createTcpTransport } from "@waggle/transport/node";
import { createTlsTransport } from "@waggle/transport/tls";
import type { NetworkPort } from "../base/platform.ts";
import { DIAL_TIMEOUT_MS } from "../peer/limits.ts";
import { thisHost } from "./this-host.ts";

export const systemNetwork: NetworkPort = {
  ...thisHost,
  createTransports: (options) => {
    const sharedPorts = createSharedPorts();
    const { connectTimeoutMs } = options;
    return {
      // The node seals each connection, but also uses the bare transport to test a port.
      plain: createTcpTransport({
        sharedPorts,
        plaintext: true,
        ...(connectTimeoutMs && { connectTimeoutMs }),
      }),
      tls: createTlsTransport({ ...options, sharedPorts, credentials: { roots: [] } }),
    };
  },
  probe: ({ host, port }) =>
    new Promise((resolve, reject) => {
      const socket = connect({ host, port, timeout: DIAL_TIMEOUT_MS });
      socket.on("error", reject).once("connect", () => {
        socket.destroy();
        resolve();
      });
      socket.once("timeout", () => {
        const error = new Error(`no answer within ${DIAL_TIMEOUT_MS / 1000} s`);
        socket.destroy(Object.assign(error, { code: "ETIMEDOUT" }));
      });
    }),
};
