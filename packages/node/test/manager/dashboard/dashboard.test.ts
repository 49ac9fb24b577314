import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import type { LiveMessage } from "@waggle/node/internal/dashboard";
import { createEventHistory, type MonitoringPort } from "@waggle/engine-api";
import { type Cluster, defaultClusterSpec, type SwarmStore } from "@waggle/swarm-state";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Dashboard, openDashboard } from "../../../src/manager/dashboard/dashboard.ts";
import {
  BROWSER_CONNECTIONS_MAX,
  LIVE_STREAMS_MAX,
  ROWS_PER_BATCH,
} from "../../../src/manager/dashboard/limits.ts";
import type { DashboardOptions } from "../../../src/manager/dashboard/options.ts";
import { createLocalStore, nodeDraft, nodeId } from "../../support/local-store.ts";
import { createSilentLogger } from "../../support/silent-logger.ts";

const CLUSTER_ID = "c".repeat(25);

const MONITOR: MonitoringPort = {
  load: () => Promise.resolve({ Nodes: [] }),
  managers: () => Promise.resolve({ Self: nodeId(1), Leader: nodeId(1), Managers: [] }),
  gossip: () => ({
    Self: nodeId(1),
    Health: 2,
    Members: { Alive: 1, Suspect: 0, Dead: 0, Left: 0 },
    NotAlive: {},
    Suspicions: [],
  }),
};

interface Served {
  readonly dashboard: Dashboard;
  readonly options: DashboardOptions;
  readonly store: SwarmStore;
  readonly links: readonly string[];
  readonly token: string;
  /** The requests that reached the Engine API. */
  readonly forwarded: readonly { readonly line: string; readonly headers: IncomingHttpHeaders }[];
  /** Sends the token, unless `headers` has another one. */
  readonly send: (line: string, headers?: Record<string, string>) => Promise<IncomingMessage>;
}

/** A dashboard in front of an API that answers with the request's line, and keeps logs open. */
async function serve(monitor = MONITOR): Promise<Served> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-dashboard-"));
  const socketPath = join(directory, "api.sock");
  const forwarded: Served["forwarded"][number][] = [];
  const api = createServer(({ method, url, headers }, response) => {
    forwarded.push({ line: `${method!} ${url!}`, headers });
    response.write(url);
    if (!url!.endsWith("/logs")) response.end();
  }).listen(socketPath);
  const store = createLocalStore();
  const links: string[] = [];
  const options: DashboardOptions = {
    port: 0,
    loadPage: () => Promise.resolve(new Map([["index.html", Buffer.from("<!doctype html>")]])),
    socketPath,
    nodeId: nodeId(1),
    manager: {
      store,
      monitor: { ...monitor, events: { history: createEventHistory(store) } },
      leaderId: () => nodeId(1),
    },
    logger: createSilentLogger(),
    onLink: (link) => links.push(link),
  };
  const dashboard = await openDashboard(options);
  onTestFinished(async () => {
    await dashboard.close();
    api.close();
    api.closeAllConnections();
    await rm(directory, { recursive: true });
  });
  expect(() => dashboard.link()).toThrow("no state yet");
  const joinSecrets = { worker: "w", manager: "m" };
  await store.update((tx) =>
    tx.create<Cluster>({
      kind: "cluster",
      id: CLUSTER_ID,
      spec: defaultClusterSpec(),
      joinSecrets,
    }),
  );
  const token = dashboard.link().split("#token=")[1]!;
  const send: Served["send"] = async (line, headers = {}) => {
    const [method, path] = line.split(" ");
    const all = { Authorization: `Bearer ${token}`, ...headers };
    const sent = request({
      host: "127.0.0.1",
      port: dashboard.port,
      method,
      path,
      headers: all,
      agent: false,
    });
    const [answer] = (await once(sent.end(), "response")) as [IncomingMessage];
    return answer.on("error", () => undefined);
  };
  return { dashboard, options, store, links, token, forwarded, send };
}

/** Returns a function that reads the messages up to the next one of a type. */
function readMessages(
  stream: IncomingMessage,
): (type: LiveMessage["type"]) => Promise<LiveMessage[]> {
  const reader = createInterface({ input: stream }).on("error", () => undefined);
  const lines = reader[Symbol.asyncIterator]();
  return async (type) => {
    const messages: LiveMessage[] = [];
    while (messages.at(-1)?.type !== type) {
      const line = await lines.next();
      if (line.done === true) throw new Error(`the stream ended before ${type}`);
      if (line.value !== "") {
        messages.push(JSON.parse(line.value.slice("data: ".length)) as LiveMessage);
      }
    }
    return messages;
  };
}

const WITH_TOKEN = [
  "GET /live",
  "GET /history/a",
  "GET /api/services/a",
  "POST /api/nodes/a/update",
  "POST /terminal/a",
  "POST /terminal/a/input",
];

describe("access", () => {
  test.each<[string, Record<string, string>, number]>([
    ["no token", { Authorization: "" }, 401],
    ["a wrong token", { Authorization: `Bearer ${"0".repeat(32)}` }, 401],
    ["another host name", { Host: "example.test:7377" }, 403],
    ["a host name that begins like loopback", { Host: "localhost.example.test" }, 403],
    ["another site", { Origin: "https://example.test" }, 403],
    ["another port", { Origin: "http://127.0.0.1:1" }, 403],
    ["a page without an origin", { Origin: "null" }, 403],
    ["another site, as the browser says", { "Sec-Fetch-Site": "cross-site" }, 403],
  ])("is refused for %s", async (_name, headers, status) => {
    const { send, forwarded } = await serve();
    for (const line of WITH_TOKEN) {
      const answer = await send(line, headers);
      expect(answer.statusCode, line).toBe(status);
      expect(answer.headers).not.toHaveProperty("access-control-allow-origin");
    }
    expect(forwarded).toEqual([]);
  });

  test("works through a tunnel, and the API gets neither token nor cookies", async () => {
    const { send, forwarded } = await serve();
    const headers = { Host: "localhost:9", Origin: "http://localhost:9", Cookie: "a=b" };
    expect(await text(await send("POST /api/nodes/a/update?version=3", headers))).toBe(
      "/nodes/a/update?version=3",
    );
    expect(forwarded[0]!.headers).not.toHaveProperty("authorization");
    expect(forwarded[0]!.headers).not.toHaveProperty("cookie");
  });

  test.each([
    "GET /api/swarm",
    "GET /api/swarm/unlockkey",
    "GET /api/services/a/../../swarm",
    "GET /api/services/%2e%2e/swarm",
    "DELETE /api/services/a",
    "POST /api/swarm/leave",
    "GET /../package.json",
    "GET //",
  ])("does not include %s", async (line) => {
    const { send, forwarded } = await serve();
    expect((await send(line)).statusCode).toBe(404);
    expect(forwarded).toEqual([]);
  });

  test("the page needs no token, has a policy and sets no cookie", async () => {
    const { send } = await serve();
    const { statusCode, headers } = await send("GET /", { Authorization: "" });
    expect(statusCode).toBe(200);
    expect(headers["content-security-policy"]).toMatch(
      /default-src 'none'; script-src 'self';.*frame-ancestors 'none'/,
    );
    expect(headers).not.toHaveProperty("set-cookie");
    expect((await send("GET /", { Host: "example.test" })).statusCode).toBe(403);
  });

  test("the proof names the manager and its port, and only pages on loopback can read it", async () => {
    const { send, token, dashboard } = await serve();
    const answer = await send("GET /proof?nonce=n", {
      Authorization: "",
      Origin: "http://127.0.0.1:1",
    });
    const proof = createHmac("sha256", token)
      .update(`n ${nodeId(1)} ${dashboard.port!}`)
      .digest("base64");
    expect(JSON.parse(await text(answer))).toEqual({ proof, hasLeader: true });
    expect(answer.headers["access-control-allow-origin"]).toBe("http://127.0.0.1:1");
    expect((await send("GET /proof", { Origin: "http://example.test" })).statusCode).toBe(403);
  });

  test("ends when the join token for managers changes, also for open streams", async () => {
    const { send, store, links, dashboard } = await serve();
    const until = readMessages(await send("GET /live"));
    await until("complete");
    const log = (await send("GET /api/services/a/logs")).resume();
    const logClosed = new Promise((resolve) => log.once("close", resolve));
    await store.update((tx) =>
      tx.update({
        ...tx.get("cluster", CLUSTER_ID)!,
        joinSecrets: { worker: "w", manager: "new" },
      }),
    );
    await until("expired");
    await logClosed;
    expect((await send("GET /live")).statusCode).toBe(401);
    expect(links).toEqual([expect.not.stringContaining(dashboard.link()), dashboard.link()]);
  });

  test("idle connections without the token neither end a stream nor shut out a page", async () => {
    const { send, dashboard, store } = await serve();
    const until = readMessages(await send("GET /live"));
    await until("complete");
    const closed: Promise<unknown>[] = [];
    for (let count = 0; count < BROWSER_CONNECTIONS_MAX; count++) {
      const socket = connect(dashboard.port!, "127.0.0.1").on("error", () => undefined);
      closed.push(new Promise((resolve) => socket.once("close", resolve)));
      await once(socket, "connect");
    }
    await closed[0];
    expect((await send("GET /history/a")).statusCode).toBe(200);
    await store.update((tx) => tx.create(nodeDraft(1, undefined)));
    await until("rows");
  });
});

describe("the live stream", () => {
  test("sends a large state in parts, and then only what changed", async () => {
    const { send, store } = await serve();
    const total = 2 * ROWS_PER_BATCH + 1;
    for (let number = 1; number <= total; number++) {
      await store.update((tx) => tx.create(nodeDraft(number, undefined)));
    }
    const until = readMessages(await send("GET /live"));
    const parts = (await until("complete")).filter((message) => message.type === "rows");
    expect(parts.map(({ nodes }) => nodes.length)).toEqual([ROWS_PER_BATCH, ROWS_PER_BATCH, 1]);
    expect(new Set(parts.flatMap(({ nodes }) => nodes.map(({ id }) => id))).size).toBe(total);

    await store.update((tx) => {
      tx.update({
        ...tx.get("node", nodeId(7))!,
        status: { state: "down", message: "", address: "" },
      });
      tx.delete("node", nodeId(8));
    });
    expect((await until("rows")).at(-1)).toMatchObject({
      nodes: [{ id: nodeId(7), state: "down" }],
      deleted: [nodeId(8)],
    });
  });

  test("has measurements, and one that does not end delays neither others nor changes", async () => {
    const { send, store } = await serve({ ...MONITOR, load: () => new Promise(() => undefined) });
    const until = readMessages(await send("GET /live"));
    expect((await until("gossip")).at(-1)).toMatchObject({ Health: 2 });
    expect((await until("managers")).at(-1)).toMatchObject({ Leader: nodeId(1) });
    await store.update((tx) => tx.create(nodeDraft(1, undefined)));
    expect((await until("rows")).at(-1)).toMatchObject({ nodes: [{ id: nodeId(1) }] });
  });

  test("is refused beyond the limit, until another one is closed", async () => {
    const { send } = await serve();
    const open = await Promise.all(
      Array.from({ length: LIVE_STREAMS_MAX }, () => send("GET /live")),
    );
    expect((await send("GET /live")).statusCode).toBe(503);
    open[0]!.destroy();
    await expect.poll(async () => (await send("GET /live")).statusCode).toBe(200);
  });
});

describe("a port that is taken", () => {
  test("is replaced if it is the default", async () => {
    const { options } = await serve();
    const both = await Promise.all(
      [1, 2].map(() => openDashboard({ ...options, port: undefined })),
    );
    await Promise.all(both.map((dashboard) => dashboard.close()));
    expect(both.map(({ port }) => port)).toEqual([expect.any(Number), expect.any(Number)]);
    expect(both[0]!.port).not.toBe(both[1]!.port);
  });

  test("is explained if the user chose it", async () => {
    const { options, dashboard } = await serve();
    const second = await openDashboard({ ...options, port: dashboard.port });
    expect(second.port).toBeUndefined();
    expect(() => second.link()).toThrow(/address already in use.*--dashboard-addr/);
  });
});
