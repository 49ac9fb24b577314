import { expect, test } from "vitest";
import type { StreamConnection } from "../../src/driver/ports.ts";
import { sealedConnection } from "../../src/node/sealed-connection.ts";
import { createSecurity, type Security } from "../../src/security/security.ts";
import { StreamDecryptor } from "../../src/security/stream-decryptor.ts";
import { listOf } from "./open-sockets.ts";
import { hex, labelled16, of32 } from "../security/vectors.ts";

/** What comes back to the one who dialed and wrote these bytes; undefined when nothing does. */
async function answerTo(request: Uint8Array, security: Security): Promise<string | undefined> {
  const sent: Uint8Array[] = [];
  let isClosed = false;
  const connection: StreamConnection = {
    send: (bytes) => Promise.resolve(void sent.push(bytes)),
    frames: (async function* () {
      yield await Promise.resolve(request);
    })(),
    close: () => Promise.resolve(void (isClosed = true)),
    destroy: () => undefined,
  };
  const { frames } = sealedConnection(connection, security, "acceptor");
  await expect(listOf(frames)).rejects.toMatchObject({ name: "SecurityError" });
  expect(isClosed).toBe(true);
  const [answer] = sent;
  const plain = answer && new StreamDecryptor(security, "acceptor").push(answer);
  return plain && Buffer.from(plain).toString("latin1");
}

test("the dialer gets the reason for a refusal, in this node's format", async () => {
  expect(await answerTo(hex("06"), of32)).toMatch(/^\r.*this node accepts only encrypted messages/);
  expect(await answerTo(hex("f4036c6162 06"), labelled16)).toMatch(/^\r.*only encrypted messages/);
  expect(await answerTo(hex("0a"), createSecurity())).toMatch(/^\r.*this node has no keys/);
});

test("another cluster gets no answer", async () => {
  expect(await answerTo(hex("06"), labelled16)).toBeUndefined();
});
