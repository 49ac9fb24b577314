import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { expect, test } from "vitest";
import { createHostAuthority, issueHostCertificate, readHostCertificate } from "../src/index.ts";

const LONG = `${"a".repeat(63)}.${"b".repeat(63)}.test`;

test.each(["localhost", LONG, "127.0.0.1"])(
  "a TLS client accepts the certificate of %s",
  async (host) => {
    const authority = createHostAuthority("Test root");
    const { certificate: cert, key } = issueHostCertificate(authority, host);
    const server = createServer({ cert, key }, (socket) => socket.end()).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const name = host === "127.0.0.1" ? {} : { servername: host };
    const socket = connect({
      host: "127.0.0.1",
      port,
      ca: authority.certificate,
      ...name,
    }).resume();
    await once(socket, "close").finally(() => server.close());
    expect(socket.authorized).toBe(true);
    expect(readHostCertificate(cert).issuerName).toBe("Test root");
  },
);
