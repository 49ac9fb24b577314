import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { createAuthority } from "@waggle/swarm-identity";
import { expect, test } from "vitest";
import { encodeFrame, FRAME } from "../src/forward/frames.ts";
import { ALPN_NAME, contextOptions } from "../src/forward/tls-options.ts";
import {
  answers,
  credentialsOf,
  dial,
  echoing,
  errorCodeOf,
  exchange,
  HOST,
  named,
  openRelay,
  openRoute,
  type Route,
  say,
  serve,
  temporaryDirectory,
} from "./support.ts";

/** Lets the entry reach the exit through a server that records all bytes. */
async function wiretap({ entry, exit }: Route): Promise<{ bytes: Buffer[]; sockets: Socket[] }> {
  const seen = { bytes: [] as Buffer[], sockets: [] as Socket[] };
  const { port } = await serve((socket) => {
    const onward = connect(exit.peerPort!, HOST).on("error", () => undefined);
    for (const side of [socket, onward]) side.on("data", (data: Buffer) => seen.bytes.push(data));
    socket.pipe(onward).pipe(socket);
    seen.sockets.push(socket.on("close", () => onward.destroy()));
  });
  await entry.apply({ peers: { put: [{ id: "exit", address: { host: HOST, port } }] } });
  return seen;
}

test("clients use an encrypted tunnel one after the other", async () => {
  const route = await openRoute(2);
  await route.put(await echoing());
  const { bytes, sockets } = await wiretap(route);
  for (let count = 0; count < 10; count++) {
    expect(String(await exchange(route.port, "a secret"))).toBe("a secret");
  }
  expect(sockets).toHaveLength(1);
  expect(Buffer.concat(bytes).includes("a secret")).toBe(false);
});

test("a client does not notice that an unused tunnel is dead", async () => {
  const route = await openRoute(2);
  await route.put(await named("a"));
  const { sockets } = await wiretap(route);
  await exchange(route.port);
  await expect.poll(async () => (await route.entry.stats()).connectionsOpen).toBe(0);
  const [tunnel] = sockets as [Socket];
  tunnel.unpipe().on("data", (data: Buffer) => {
    // Longer than the frame `end`.
    if (data.length > 26) tunnel.resetAndDestroy();
  });
  tunnel.resume();
  expect(await answers(route.port, 1)).toEqual(["a"]);
  expect(sockets).toHaveLength(2);
});

test("a peer that does not answer is skipped", async () => {
  const { entry, port, put } = await openRoute(2);
  await put(await named("remote"));
  const silent = await serve(() => undefined);
  await entry.apply({
    peers: { put: [{ id: "exit", address: { host: HOST, port: silent.port } }] },
    targets: { put: [await named("local")] },
  });
  expect(await answers(port, 1)).toEqual(["local"]);
  expect(await entry.stats()).toMatchObject({ targetFailuresTotal: 1 });
});

test("a lost peer gets no connections, and its clients are reset", async () => {
  const { entry, exit, port, put } = await openRoute(2);
  await put(await echoing());
  const client = await dial(port);
  await say(client, "hi");
  const reset = errorCodeOf(client);
  const address = { host: HOST, port: exit.peerPort! };
  await entry.apply({
    peers: { put: [{ id: "exit", address, lost: true }] },
    targets: { put: [await named("local")] },
  });
  expect(await reset).toBe("ECONNRESET");
  expect(await answers(port, 2)).toEqual(["local", "local"]);
  await entry.apply({ peers: { put: [{ id: "exit", address }] } });
  expect(await answers(port, 2)).toEqual(["?", "local"]);
});

test("a removed peer is shut out, open connections included", async () => {
  const { exit, port, put } = await openRoute(2);
  await put(await echoing());
  const client = await dial(port);
  await say(client, "hi");
  const reset = errorCodeOf(client);
  await exit.apply({ peers: { remove: ["entry"] } });
  expect(await reset).toBe("ECONNRESET");
  await expect(exchange(port)).rejects.toThrow();
});

test("both sides check authority and name", async () => {
  const { entry, exit, port, put } = await openRoute(2);
  await put(await named("a"));
  for (const [relay, id] of [
    [entry, "entry"],
    [exit, "exit"],
  ] as const) {
    for (const wrong of [credentialsOf(id, createAuthority()), credentialsOf("other")]) {
      await relay.setCredentials(wrong);
      await expect(exchange(port)).rejects.toThrow();
    }
    await relay.setCredentials(credentialsOf(id));
  }
  expect(await answers(port, 1)).toEqual(["a"]);
});

test("a peer that breaks the protocol loses only its tunnel", async () => {
  const { exit, port, put } = await openRoute(2);
  await put(await named("a"));
  const open = encodeFrame(FRAME.open, Buffer.from("a"));
  for (const bytes of [
    encodeFrame(FRAME.data, Buffer.from("early")),
    encodeFrame(FRAME.accept),
    encodeFrame(200),
    Buffer.concat([open, open]),
    encodeFrame(FRAME.open, Buffer.alloc(100_000)),
  ]) {
    const socket = connectTls({
      ...contextOptions(credentialsOf("entry")),
      host: HOST,
      port: exit.peerPort!,
      servername: "exit",
      ALPNProtocols: [ALPN_NAME],
    });
    await once(socket, "secureConnect");
    socket.on("error", () => undefined).resume();
    socket.write(bytes);
    await new Promise((resolve) => socket.on("close", resolve));
  }
  expect(await answers(port, 1)).toEqual(["a"]);
  expect(await exit.stats()).toMatchObject({ processes: 1 });
});

test("another port is used for peers if the wanted one is taken", async () => {
  const { port } = await serve(() => undefined);
  const relay = await openRelay({ peerAddress: { host: HOST, port } });
  await relay.apply({ targets: { put: [await named("a")] } });
  expect(relay.peerPort).toBeUndefined();
  await relay.setCredentials(credentialsOf("a"));
  expect(relay.peerPort).toBeGreaterThan(0);
  expect(relay.peerPort).not.toBe(port);
});

test("a replaced relay gives its tunnels no further clients", async () => {
  const options = { directory: temporaryDirectory(), peerAddress: { host: HOST, port: 0 } };
  const { entry, exit, port, put } = await openRoute(2, undefined, options);
  await put(await echoing());
  // One tunnel is in use during the replacement, and one is not.
  const client = await dial(port);
  await say(client, "one");
  await exchange(port);
  await exit.close({ keep: true });

  const next = await openRelay({ ...options, version: "2" });
  const added = await named("new");
  await next.setCredentials(credentialsOf("exit"));
  await next.replaceAll({ listeners: [], targets: [added], peers: [{ id: "entry" }] });
  await entry.apply({
    peers: { put: [{ id: "exit", address: { host: HOST, port: next.peerPort! } }] },
    targets: { put: [{ ...added, address: undefined, peer: "exit" }], remove: ["echo"] },
  });
  expect(await answers(port, 1)).toEqual(["new"]);
  expect(await say(client, "two")).toBe("two");
  await client.end().toArray();
  expect(await answers(port, 2)).toEqual(["new", "new"]);
});

test("a client does not wait behind data that another target has not read yet", async () => {
  const route = await openRoute(2);
  await route.put(await named("a"));
  const { sockets } = await wiretap(route);
  const client = await dial(route.port);
  await once(client.resume(), "end");
  // The upload leaves the entry but does not arrive, as when the exit waits for a slow target.
  const [tunnel] = sockets as [Socket];
  tunnel.unpipe().resume();
  client.end(Buffer.alloc(2 ** 20));
  await expect.poll(async () => (await route.entry.stats()).connectionsOpen).toBe(0);

  expect(await answers(route.port, 1)).toEqual(["a"]);
});
