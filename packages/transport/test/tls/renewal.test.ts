import { once } from "node:events";
import type { TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { encodeFrame, FrameKind } from "../../src/index.ts";
import { issue } from "./certificates.ts";
import { credentialsFrom, listenOn, rawTlsClient, transportOf } from "./nodes.ts";

const root = issue({ name: "authority", ca: true });
const good = credentialsFrom(root);

test("certificates are replaced under load: no frame is lost, and no connection is cut", async () => {
  const server = transportOf(credentialsFrom(root, { name: "old server" }));
  const client = transportOf(credentialsFrom(root, { name: "old client" }));
  const { listener, accepted } = await listenOn(server);
  const old = await client.dial(listener.address, { protocol: "test/1" });
  const count = 500;
  const sending = (async () => {
    for (let at = 0; at < count; at += 1) {
      if (at === count / 2) {
        server.setCredentials(credentialsFrom(root, { name: "new server" }));
        client.setCredentials(credentialsFrom(root, { name: "new client" }));
      }
      await old.send(Buffer.alloc(2000, at % 251));
    }
    await old.close();
  })();
  let received = 0;
  for await (const frame of accepted[0]!.frames) expect(frame[0]).toBe(received++ % 251);
  await sending;
  expect(received).toBe(count);
  const renewed = await client.dial(listener.address, { protocol: "test/1" });
  expect(renewed.peer.certificate?.subject).toBe("CN=new server");
  expect(accepted[1]?.peer.certificate?.subject).toBe("CN=new client");
});

test("a root that is no longer trusted opens no new connection, and ends no old one", async () => {
  const next = issue({ name: "authority", ca: true });
  const server = transportOf(good);
  const { listener, accepted } = await listenOn(server);
  const client = transportOf({ ...good, roots: [root.certificate, next.certificate] });
  const old = await client.dial(listener.address, { protocol: "test/1" });
  server.setCredentials(credentialsFrom(next));
  await expect(client.dial(listener.address, { protocol: "test/1" })).rejects.toMatchObject({
    code: "refused",
    reason: "untrusted",
  });
  await old.send(Buffer.of(1));
  const frame = await accepted[0]!.frames[Symbol.asyncIterator]().next();
  expect(frame.value).toEqual(Buffer.of(1));
});

/**
 * Completes the framing's handshake and returns the session of the last ticket, if there was one.
 */
async function talk(socket: TLSSocket): Promise<Buffer | undefined> {
  let session: Buffer | undefined;
  socket.on("session", (each) => (session = each));
  socket.write(encodeFrame(FrameKind.hello, Buffer.from("WGTR\u0001test/1", "latin1")));
  await once(socket, "data");
  return session;
}

test("no session is resumed and TLS 1.2 is refused, before and after a renewal", async () => {
  const server = transportOf(good);
  const { listener } = await listenOn(server);
  const { port } = listener.address;
  const client = { cert: good.certificate, key: good.key };
  for (const renewal of [undefined, credentialsFrom(root), credentialsFrom(root)]) {
    if (renewal !== undefined) server.setCredentials(renewal);
    const first = await rawTlsClient(port, client);
    const session = (await talk(first)) ?? first.getSession();
    const second = await rawTlsClient(port, { ...client, ...(session && { session }) });
    await talk(second);
    expect(second.isSessionReused()).toBe(false);
    await expect(rawTlsClient(port, { ...client, maxVersion: "TLSv1.2" })).rejects.toMatchObject({
      code: "ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION",
    });
  }
});

test("credentials that cannot work are refused, and the old ones stay", async () => {
  const server = transportOf(good);
  const { listener } = await listenOn(server);
  const unnamed = [1, 2].map(() => issue({ name: "twin", ca: true, keyIdentifiers: false }));
  const wrong = {
    "key of another certificate": { ...good, key: credentialsFrom(root).key! },
    "no PEM": { ...good, certificate: "rubbish" },
    "no certificate any more": { roots: good.roots },
    "a key alone": { key: good.key!, roots: good.roots },
    "two roots in one text": { ...good, roots: [root.certificate + root.certificate] },
    "a root that is none": { ...good, roots: ["-----BEGIN CERTIFICATE-----\nAAAA\n"] },
    "roots that OpenSSL mixes up": { ...good, roots: unnamed.map((each) => each.certificate) },
    "too many roots": { ...good, roots: Array.from({ length: 17 }, () => root.certificate) },
  };
  for (const [name, credentials] of Object.entries(wrong)) {
    expect(() => server.setCredentials(credentials), name).toThrow(
      expect.objectContaining({ code: "invalid-argument" }),
    );
  }
  await transportOf(good).dial(listener.address, { protocol: "test/1" });
});

test("a transport without a certificate cannot listen, and one without datagrams cannot bind", async () => {
  const address = { host: "127.0.0.1", port: 0 };
  const stranger = transportOf({ roots: good.roots });
  await expect(stranger.listen({ address, onConnection: () => undefined })).rejects.toMatchObject({
    code: "invalid-argument",
  });
  await expect(stranger.bind({ address, onDatagram: () => undefined })).rejects.toMatchObject({
    code: "invalid-argument",
  });
});
