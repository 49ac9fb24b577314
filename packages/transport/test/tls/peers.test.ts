import { createServer } from "node:net";
import type { AddressInfo } from "node:net";
import { once } from "node:events";
import { describe, expect, test } from "vitest";
import { TransportError } from "../../src/index.ts";
import type { TlsCredentials } from "../../src/tls/index.ts";
import { requireValidCertificate } from "../../src/tls/index.ts";
import { issue } from "./certificates.ts";
import { afterTest, credentialsFrom, listenOn, transportOf } from "./nodes.ts";

const root = issue({ name: "authority", ca: true });
const namesake = issue({ name: "authority", ca: true });
const good = credentialsFrom(root);
const trustingRoot = (credentials: TlsCredentials): TlsCredentials => ({
  ...credentials,
  roots: good.roots,
});

const bad: Record<string, { credentials: TlsCredentials; reason: string; says: RegExp }> = {
  "from another authority of the same name": {
    credentials: trustingRoot(credentialsFrom(namesake)),
    reason: "untrusted",
    says: /not from a trusted authority/,
  },
  // OpenSSL reports only that these two have expired.
  "from another authority, and expired": {
    credentials: trustingRoot(credentialsFrom(namesake, { validTo: -60 })),
    reason: "untrusted",
    says: /not from a trusted authority/,
  },
  "signed by itself, and expired": {
    credentials: trustingRoot(issueAlone({ validTo: -60 })),
    reason: "untrusted",
    says: /not from a trusted authority/,
  },
  "that has expired": {
    credentials: credentialsFrom(root, { validTo: -60 }),
    reason: "expired",
    says: /expired at 20.*Z; it is 20.*Z here/,
  },
  "that is not valid yet": {
    credentials: credentialsFrom(root, { validFrom: 60 }),
    reason: "not-yet-valid",
    says: /begins at 20.*Z; it is 20.*Z here/,
  },
};

function issueAlone(options: { validTo: number }): TlsCredentials {
  const { certificate, key } = issue({ name: "node", ...options });
  return { certificate, key, roots: [] };
}

describe.each(Object.entries(bad))("a certificate %s", (_name, { credentials, reason, says }) => {
  test("is refused by the listener, and the dialer learns why", async () => {
    const server = transportOf(good);
    const { listener, accepted } = await listenOn(server);
    const dial = transportOf(credentials).dial(listener.address, { protocol: "test/1" });
    const error: unknown = await dial.catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: "refused", reason, address: listener.address });
    expect(String(error)).toMatch(says);
    expect(accepted).toEqual([]);
  });

  test("is refused by the dialer before it sends anything", async () => {
    const server = transportOf(credentials);
    const { listener, accepted } = await listenOn(server, { authorize: () => "anybody" });
    const dial = transportOf(good).dial(listener.address, { protocol: "test/1" });
    const error: unknown = await dial.catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: "unauthenticated", reason, address: listener.address });
    expect(String(error)).toMatch(says);
    expect(accepted).toEqual([]);
  });
});

test("a peer without a certificate is refused, unless the listener allows it", async () => {
  const { listener, accepted } = await listenOn(transportOf(good), {
    authorize: (peer, protocol) =>
      protocol === "join/1" && peer.problem === "missing"
        ? "stranger"
        : requireValidCertificate(peer),
  });
  const stranger = transportOf({ roots: good.roots });
  await expect(stranger.dial(listener.address, { protocol: "raft/1" })).rejects.toMatchObject({
    code: "refused",
    reason: "missing",
  });
  await stranger.dial(listener.address, { protocol: "join/1" });
  expect(accepted.map(({ keyId, protocol }) => [keyId, protocol])).toEqual([
    ["stranger", "join/1"],
  ]);
  expect(accepted[0]?.peer).toMatchObject({ certificate: undefined, chain: [] });
});

test("with no roots, nobody is trusted", async () => {
  const { listener } = await listenOn(transportOf(good));
  const dial = transportOf({ ...good, roots: [] }).dial(listener.address, { protocol: "test/1" });
  await expect(dial).rejects.toMatchObject({ code: "unauthenticated", reason: "untrusted" });
});

test("both sides see the peer's certificate, and derive the same bytes for this connection alone", async () => {
  const { listener, accepted } = await listenOn(transportOf(credentialsFrom(root, { name: "b" })));
  const client = transportOf(credentialsFrom(root, { name: "a" }));
  const one = await client.dial(listener.address, { protocol: "test/1" });
  const two = await client.dial(listener.address, { protocol: "test/1" });
  expect(one.peer.certificate?.subject).toBe("CN=b");
  expect(accepted[0]?.peer.certificate?.subject).toBe("CN=a");
  expect(accepted[0]?.keyId).toBe(accepted[0]?.peer.certificate?.fingerprint256);
  const secretOf = (each = one): string =>
    each.peer.exportKeyingMaterial(32, "EXPERIMENTAL test").toString("hex");
  expect(secretOf(one)).toBe(secretOf(accepted[0]));
  expect(secretOf(one)).not.toBe(secretOf(two));
  await one.close();
  expect(() => secretOf(one)).toThrow(expect.objectContaining({ code: "closed" }));
});

test("a chain over an intermediate authority is accepted; a node is no authority", async () => {
  const { listener, accepted } = await listenOn(transportOf(good));
  const dialWith = (issuer: ReturnType<typeof issue>): Promise<unknown> => {
    const node = issue({ name: "node", issuer });
    const certificate = node.certificate + issuer.certificate;
    return transportOf({ ...node, certificate, roots: good.roots }).dial(listener.address, {
      protocol: "test/1",
    });
  };
  await dialWith(issue({ name: "bridge", issuer: root, ca: true }));
  expect(accepted[0]?.peer.chain.map(({ subject }) => subject)).toEqual([
    "CN=node",
    "CN=bridge",
    "CN=authority",
  ]);
  const refused = dialWith(issue({ name: "another node", issuer: root }));
  await expect(refused).rejects.toMatchObject({ code: "refused", reason: "untrusted" });
});

test("the application's reason reaches a refused dialer; what a bug throws does not", async () => {
  const errors = [
    new TransportError("unauthenticated", "node a was removed", { reason: "removed" }),
    new Error("secret"),
  ];
  const { listener, accepted } = await listenOn(transportOf(good), {
    authorize: (peer) => {
      const error = errors.shift();
      if (error !== undefined) throw error;
      return requireValidCertificate(peer);
    },
  });
  const client = transportOf(good);
  const dial = (): Promise<unknown> => client.dial(listener.address, { protocol: "test/1" });
  await expect(dial()).rejects.toMatchObject({
    code: "refused",
    reason: "removed",
    message: "the peer refused this node: node a was removed",
  });
  await expect(dial()).rejects.toMatchObject({
    code: "refused",
    reason: undefined,
    message: "the peer refused this node: the peer may not use this protocol",
  });
  await dial();
  expect(accepted).toHaveLength(1);
});

test.each([
  [undefined, ""],
  [true, true],
  [7, 7],
])(
  "both sides accept the peer if authorize in plain JavaScript returns %s",
  async (result, keyId) => {
    const authorize = (): string => result as unknown as string;
    const { listener, accepted } = await listenOn(transportOf(good), { authorize });
    const dial = transportOf(good).dial(listener.address, { protocol: "test/1", authorize });
    expect((await dial).keyId).toBe(keyId);
    expect(accepted.map((connection) => connection.keyId)).toEqual([keyId]);
  },
);

test.each([false, new Error("secret"), Promise.resolve("node")])(
  "both sides refuse the peer if authorize returns %s",
  async (result) => {
    const authorize = (): string => result as unknown as string;
    const { listener, accepted } = await listenOn(transportOf(good), { authorize });
    const client = transportOf(good);
    await expect(client.dial(listener.address, { protocol: "test/1" })).rejects.toMatchObject({
      code: "refused",
      message: "the peer refused this node: the peer may not use this protocol",
    });
    const dial = client.dial(listener.address, { protocol: "test/1", authorize });
    await expect(dial).rejects.toMatchObject({ code: "unauthenticated" });
    expect(accepted).toEqual([]);
  },
);

test("a dialer can insist on one certain node", async () => {
  const { listener, accepted } = await listenOn(transportOf(good));
  const dial = transportOf(good).dial(listener.address, {
    protocol: "test/1",
    authorize: (peer) => {
      if (peer.certificate?.subject === "CN=other") return "other";
      throw new TransportError("unauthenticated", "this is not the other node");
    },
  });
  await expect(dial).rejects.toMatchObject({
    code: "unauthenticated",
    message: "this node refused the peer: this is not the other node",
  });
  expect(accepted).toEqual([]);
});

test("a listener without TLS is refused", async () => {
  const server = createServer((socket) => socket.on("error", () => undefined).end("SSH-2.0-x\r\n"));
  afterTest(() => server.close());
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const dial = transportOf(good).dial({ host: "127.0.0.1", port }, { protocol: "test/1" });
  await expect(dial).rejects.toMatchObject({ code: "protocol" });
});
