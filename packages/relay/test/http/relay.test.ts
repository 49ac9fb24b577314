import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { Agent, get, type IncomingMessage } from "node:http";
import { connect } from "node:http2";
import { expect, onTestFinished, test } from "vitest";
import type { Relay, RelayState } from "../../src/index.ts";
import { dial, HOST, openRelay, openRoute, say, target, temporaryDirectory } from "../support.ts";
import {
  ask,
  askOn,
  certificateOf,
  LISTENERS,
  openProxy,
  openSession,
  openWebSocket,
  PLAIN,
  type Ports,
  saying,
  serveH2c,
  serveHttp,
  SHOP,
  textOf,
} from "./support.ts";

/** Written by `htpasswd -nbB ann pä:ss`. */
const HTPASSWD = "ann:$2y$05$5ELE3GsXjFfqGJOEEsIQ7u5qjoPqzWX2M5hyAoBE64GifoYRynHL6\n";

function portsOf(relay: Relay): Ports {
  return { http: relay.portOf("http")!, https: relay.portOf("https")! };
}

async function stateOf(): Promise<RelayState> {
  return {
    listeners: LISTENERS,
    targets: [target("web", await saying("web"))],
    peers: [],
    routes: [PLAIN],
    certificates: [certificateOf("shop.test")],
  };
}

test("carries HTTP, h2c and WebSockets to targets behind a peer", async () => {
  const { entry, put } = await openRoute(2);
  await entry.apply({
    listeners: { put: LISTENERS },
    routes: { put: [SHOP, { ...SHOP, id: "h2c", path: "/h2c", pool: "h2c", protocol: "h2c" }] },
    certificates: { put: [certificateOf("shop.test")] },
  });
  await put(
    target("web", await serveHttp((request, response) => request.pipe(response))),
    target("h2c", await serveH2c((stream) => stream.pipe(stream)), { pool: "h2c" }),
  );
  const ports = portsOf(entry);
  const body = randomBytes(1_000_000).toString("hex");
  for (const path of ["/", "/", "/h2c", "/h2c"]) {
    expect((await ask(ports, "HTTP/2", { method: "POST", path, body })).body === body).toBe(true);
  }
  expect(await say(await openWebSocket(ports), "ping")).toBe("ping");
});

test("all processes check passwords, and their numbers are added up", async () => {
  const relay = await openRelay({ processesMin: 2, processesMax: 2 });
  await relay.replaceAll({ ...(await stateOf()), routes: [{ ...SHOP, htpasswd: HTPASSWD }] });
  await expect.poll(async () => (await relay.stats()).processes).toBe(2);
  const statusOf = async (text: string): Promise<number> => {
    const headers = { authorization: `Basic ${Buffer.from(text).toString("base64")}` };
    return (await ask(portsOf(relay), "HTTP/1.1", { headers })).status;
  };
  const texts = ["", "ann:wrong", "bob:pä:ss", ...Array<string>(20).fill("ann:pä:ss")];
  expect(await Promise.all(texts.map(statusOf))).toEqual([
    401,
    401,
    401,
    ...Array<number>(20).fill(200),
  ]);
  const [route] = (await relay.stats()).routes!;
  expect(route).toMatchObject({ id: "shop", statusCounts: [0, 20, 0, 3, 0] });
  expect(route!.latencyCounts.reduce((sum, count) => sum + count)).toBe(23);
});

test("changes of targets, routes, certificates and the controller lose no request and no WebSocket", async () => {
  const directory = temporaryDirectory();
  const state = await stateOf();
  let relay = await openRelay({ directory });
  await relay.replaceAll(state);
  const ports = portsOf(relay);
  const [socket, session] = [await openWebSocket(ports), await openSession(ports)];
  const statuses: number[] = [];
  const loading = new AbortController();
  const load = Array.from({ length: 4 }, async () => {
    while (!loading.signal.aborted) {
      statuses.push((await askOn(session, { method: "POST", body: "text" })).status);
    }
  });
  for (let round = 0; round < 4; round++) {
    await relay.close({ keep: true });
    relay = await openRelay({ directory });
    await relay.replaceAll({
      ...state,
      targets: [target(`web${round}`, await saying("web"))],
      routes: [PLAIN, { ...SHOP, id: `other${round}`, path: "/other" }],
      certificates: [certificateOf("shop.test")],
    });
    await expect.poll(() => statuses.length).toBeGreaterThan(statuses.length + 10);
  }
  loading.abort();
  await Promise.all(load);
  expect(new Set(statuses)).toEqual(new Set([200]));
  expect(await say(socket, "ping")).toBe("ping");
});

test("a relay that is replaced keeps its WebSockets, and sends other clients to its successor", async () => {
  const directory = temporaryDirectory();
  const state = await stateOf();
  const old = await openRelay({ directory, version: "old" });
  await old.replaceAll(state);
  const ports = portsOf(old);
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  const next = async (): Promise<string> => {
    const request = get({ host: HOST, port: ports.http, agent, headers: { host: "shop.test" } });
    return textOf(((await once(request, "response")) as [IncomingMessage])[0]);
  };
  const [socket, session] = [await openWebSocket(ports), await openSession(ports)];
  const goaway = once(session, "goaway");
  await next();
  await old.close({ keep: true });
  const relay = await openRelay({ directory, version: "new" });
  await relay.replaceAll({ ...state, targets: [target("new", await saying("new"))] });
  await goaway;
  await next();
  expect(await next()).toBe("new");
  expect(await say(socket, "ping")).toBe("ping");
});

test("a relay that is replaced also sends away an HTTP/2 client that has only just connected", async () => {
  const proxy = await openProxy([PLAIN], await saying("web"));
  const socket = await dial(proxy.http);
  await expect.poll(() => proxy.forwarder.stats.connectionsOpen).toBe(1);
  proxy.forwarder.retire();
  const session = connect("http://shop.test", { createConnection: () => socket });
  const goaway = once(session, "goaway");
  expect(await askOn(session)).toMatchObject({ body: "web" });
  expect((await goaway)[0]).toBe(0);
});

test("refuses invalid routes and certificates", async () => {
  const relay = await openRelay();
  const certificate = { ...certificateOf("shop.test"), key: certificateOf("other").key };
  for (const [change, message] of [
    [{ routes: { put: [{ ...SHOP, host: "Shop.test" }] } }, "lower case"],
    [{ routes: { put: [{ ...SHOP, path: "api" }] } }, "must start with /"],
    [{ routes: { put: [{ ...SHOP, redirect: "a.test" }] } }, "either a pool or a redirect"],
    [{ certificates: { put: [certificate] } }, "do not match"],
    [{ acmeThumbprint: "<b>" }, "base64url"],
  ] as const) {
    await expect(relay.apply(change)).rejects.toThrow(message);
  }
});
