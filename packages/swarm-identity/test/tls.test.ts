import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer, type ConnectionOptions, type TLSSocket } from "node:tls";
import { afterEach, expect, test } from "vitest";
import { createAuthority, crossSignAuthority, type Authority } from "../src/authority.ts";
import { createCertificateRequest } from "../src/certificate-request.ts";
import { issueCertificate } from "../src/node-certificate.ts";
import { tlsOptions, type TlsCredentials } from "../src/tls-options.ts";
import { peerChain, verifyPeer } from "../src/verify.ts";

const DAY_MS = 24 * 3_600_000;
const authority = createAuthority(Date.now() - 200 * DAY_MS);
const authorities = [authority.certificate];

function credentials(
  nodeId: string,
  signer: Authority = authority,
  nowMs?: number,
): TlsCredentials {
  const { request, key } = createCertificateRequest();
  const node = { organization: "example", role: "api", nodeId };
  const options = nowMs === undefined ? node : { ...node, nowMs };
  return { certificate: issueCertificate(signer, request, options), key, authorities };
}

/** The id of a peer that is trusted; otherwise the reason. */
function idOf(socket: TLSSocket): string {
  const peer = verifyPeer(peerChain(socket), { authorities });
  return peer instanceof Error ? peer.message : peer.nodeId;
}

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

/** Starts a server that tells each client the id in its certificate. */
async function startServer(options: TlsCredentials = credentials("server")) {
  const sockets = new Set<TLSSocket>();
  const server = createServer(tlsOptions(options), (socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
    socket.on("data", () => {
      const peer = verifyPeer(peerChain(socket), options);
      socket.write(peer instanceof Error ? peer.message : peer.nodeId);
    });
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  closers.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { server, port: (server.address() as AddressInfo).port };
}

/** Resolves with the server's answer, or rejects if the server or the client refuses. */
async function ask(port: number, options: ConnectionOptions): Promise<string> {
  const socket = connect({ host: "127.0.0.1", servername: "server", port, ...options });
  closers.push(() => socket.destroy());
  // A client is connected before the server has judged its certificate. Only an answer shows that
  // it was accepted.
  socket.write("?");
  return await new Promise((resolve, reject) => {
    socket.once("data", (data: Buffer) => resolve(data.toString()));
    socket.on("error", reject);
    socket.once("close", () => reject(new Error("the server closed the connection")));
  });
}

test("both sides know each other by their certificates", async () => {
  const { port } = await startServer();
  const socket = connect({ ...tlsOptions(credentials("client")), port, servername: "server" });
  closers.push(() => socket.destroy());
  socket.write("?");
  const [answer] = (await once(socket, "data")) as [Buffer];
  expect(answer.toString()).toBe("client");
  expect(socket.getProtocol()).toBe("TLSv1.3");
  expect(idOf(socket)).toBe("server");
});

test("strangers and wrong clients are refused", async () => {
  const { port } = await startServer();
  const client = tlsOptions(credentials("client"));
  await expect(ask(port, client)).resolves.toBe("client");
  const refused: Record<string, ConnectionOptions> = {
    "no certificate": { ca: client.ca },
    "another authority": tlsOptions(credentials("client", createAuthority())),
    expired: tlsOptions(credentials("client", authority, Date.now() - 100 * DAY_MS)),
    "not yet valid": tlsOptions(credentials("client", authority, Date.now() + DAY_MS)),
    "TLS 1.2": { ...client, minVersion: "TLSv1.2", maxVersion: "TLSv1.2" },
  };
  for (const [name, options] of Object.entries(refused)) {
    await expect(ask(port, options), name).rejects.toThrow();
  }
});

test("a client refuses a server of another authority, and one with another id", async () => {
  const { port } = await startServer();
  const client = credentials("client");
  await expect(ask(port, { ...tlsOptions(client), servername: "other" })).rejects.toThrow(/other/);
  const trustsOther = { ...client, authorities: [createAuthority().certificate] };
  await expect(ask(port, tlsOptions(trustsOther))).rejects.toThrow(/certificate/);
  // Without an authority, not even the public ones of the web are trusted.
  await expect(ask(port, tlsOptions({ ...client, authorities: [] }))).rejects.toThrow(
    /certificate/,
  );
});

test("a session is never resumed, because Node would not check the certificate again", async () => {
  const { port } = await startServer();
  const options = tlsOptions(credentials("client"));
  const socket = connect({ ...options, port, servername: "server" });
  closers.push(() => socket.destroy());
  const sessions: Buffer[] = [];
  socket.on("session", (session: Buffer) => sessions.push(session));
  socket.write("?");
  await once(socket, "data");
  const session = sessions.at(-1) ?? socket.getSession();
  const again = connect({ ...options, port, servername: "server", ...(session && { session }) });
  closers.push(() => again.destroy());
  again.write("?");
  await once(again, "data");
  expect(again.isSessionReused()).toBe(false);
});

test("a server renews its certificate while connections go on", async () => {
  const { server, port } = await startServer();
  const client = tlsOptions(credentials("client"));
  const socket = connect({ ...client, port, servername: "server" });
  closers.push(() => socket.destroy());
  await once(socket, "secureConnect");
  const renewed = credentials("renewed");
  server.setSecureContext(tlsOptions(renewed));
  socket.write("?");
  expect(String((await once(socket, "data"))[0])).toBe("client");
  await expect(ask(port, { ...client, servername: "renewed" })).resolves.toBe("client");
  const old = { ...client, servername: "renewed", minVersion: "TLSv1.2", maxVersion: "TLSv1.2" };
  await expect(ask(port, old as ConnectionOptions)).rejects.toThrow();
});

test("while the authority is replaced, members of both trust each other", async () => {
  const next = createAuthority();
  const bridge = crossSignAuthority(authority, next.certificate);
  const renewed = (nodeId: string): TlsCredentials => {
    const issued = credentials(nodeId, next);
    return { ...issued, certificate: issued.certificate + bridge };
  };
  const newServer = await startServer(renewed("server"));
  const oldServer = await startServer();
  for (const { port } of [newServer, oldServer]) {
    await expect(ask(port, tlsOptions(credentials("old")))).resolves.toBe("old");
    await expect(ask(port, tlsOptions(renewed("new")))).resolves.toBe("new");
  }
  // After the end, members trust only the new authority. They also send the cross-signed
  // certificate to late ones.
  const last = await startServer({ ...renewed("server"), authorities: [next.certificate] });
  await expect(ask(last.port, tlsOptions(renewed("new")))).resolves.toBe("new");
  await expect(ask(last.port, tlsOptions(credentials("old")))).rejects.toThrow();
});

test("a server reads the whole chain of a client that TLS did not accept", async () => {
  const next = createAuthority();
  const client = credentials("late", next, Date.now());
  const chain = client.certificate + crossSignAuthority(authority, next.certificate);
  const options = { ...tlsOptions(credentials("server")), ca: [], rejectUnauthorized: false };
  const nodes: string[] = [];
  const server = createServer(options, (socket) => {
    expect(socket.authorized).toBe(false);
    nodes.push(idOf(socket));
    socket.on("error", () => undefined).end("checked");
  });
  server.listen(0, "127.0.0.1");
  closers.push(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await expect(ask(port, tlsOptions({ ...client, certificate: chain }))).resolves.toBe("checked");
  expect(nodes).toEqual(["late"]);
});
