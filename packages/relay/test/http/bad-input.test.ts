import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { describe, expect, test } from "vitest";
import { networkOf } from "../../src/http/clients/client.ts";
import { FairShareLimiter } from "../../src/http/fair-share.ts";
import { CANCELS_MAX, HEAD_BYTES_MAX, HEAD_FIELDS_MAX, STREAMS_MAX } from "../../src/limits.ts";
import { dial, serve } from "../support.ts";
import {
  ask,
  askOn,
  openProxy,
  openSession,
  PLAIN,
  replying,
  restOf,
  saying,
  serveHttp,
  SHOP,
  signal,
  textOf,
  UPGRADE,
  VERSIONS,
} from "./support.ts";

const GET = "GET / HTTP/1.1\r\nHost: shop.test\r\n";
const CHUNKED = "Transfer-Encoding: chunked\r\n";

test("refuses malformed and contradictory requests before they reach a target", async () => {
  let connections = 0;
  const proxy = await openProxy([PLAIN], await serve(() => connections++));
  const cases: Record<string, [string, number]> = {
    "no HTTP": ["\u0016\u0003\u0001\u0002\r\n", 400],
    "a method that Node does not know": ["BAN / HTTP/1.1\r\nHost: shop.test\r\n", 501],
    "no host": ["GET / HTTP/1.0\r\n", 400],
    "two hosts": [`${GET}Host: shop.test\r\n`, 400],
    "a user in the host": ["GET / HTTP/1.1\r\nHost: a@shop.test\r\n", 400],
    "another host in the URL": ["GET http://other.test/ HTTP/1.1\r\nHost: shop.test\r\n", 400],
    "a fragment": ["GET /a#b HTTP/1.1\r\nHost: shop.test\r\n", 400],
    "no path": ["OPTIONS * HTTP/1.1\r\nHost: shop.test\r\n", 400],
    "a tunnel": ["CONNECT shop.test:22 HTTP/1.1\r\nHost: shop.test\r\n", NaN],
    "a length and chunks": [`${GET}Content-Length: 1\r\n${CHUNKED}`, 400],
    "two lengths": [`${GET}Content-Length: 1\r\nContent-Length: 2\r\n`, 400],
    "a negative length": [`${GET}Content-Length: -1\r\n`, 400],
    "another coding": [`${GET}Transfer-Encoding: gzip, chunked\r\n`, 400],
    "chunks in HTTP/1.0": [`GET / HTTP/1.0\r\nHost: shop.test\r\n${CHUNKED}`, 400],
    "a space before the colon": [`${GET}Content-Length : 1\r\n`, 400],
    "a space in a name": [`${GET}A b: c\r\n`, 400],
    "a field without a name": [`${GET}: b\r\n`, 400],
    "a bare line feed": [`${GET}A: b\nC: d\r\n`, 400],
    "a large head": [`${GET}A: ${"a".repeat(HEAD_BYTES_MAX)}\r\n`, 431],
    "many fields": [GET + "A: b\r\n".repeat(HEAD_FIELDS_MAX), 431],
  };
  for (const [name, [head, status]] of Object.entries(cases)) {
    const socket = await dial(proxy.http);
    socket.write(`${head}Connection: close\r\n\r\n`, "latin1");
    expect([name, Number((await restOf(socket)).split(" ")[1])]).toEqual([name, status]);
  }
  expect(connections).toBe(0);
});

test("never passes on a folded field: Node refuses it, or joins its lines in early releases", async () => {
  const echo = await serve((socket) =>
    socket.once("data", (head) => socket.end(`HTTP/1.1 200 OK\r\n\r\n${String(head)}`)),
  );
  const socket = await dial((await openProxy([PLAIN], echo)).http);
  socket.write(`${GET}A: b\r\n c\r\nConnection: close\r\n\r\n`);
  expect(await restOf(socket)).toMatch(/^HTTP\/1.1 400 |\r\nA: b c\r\n/);
});

test("over HTTP/2, cookies count only as bytes, and too many get status 431", async () => {
  const session = await openSession(await openProxy([SHOP], await saying("web")));
  const statusOf = async (count: number, bytes: number): Promise<number> => {
    const cookie = Array.from({ length: count }, (_, at) => `${at}=${"v".repeat(bytes)}`);
    return (await askOn(session, { headers: { cookie } })).status;
  };
  expect(await statusOf(5 * HEAD_FIELDS_MAX, 1)).toBe(200);
  expect(await statusOf(100, HEAD_BYTES_MAX / 100)).toBe(431);
});

test("refuses an HTTP/2 request with two hosts", async () => {
  const session = await openSession(await openProxy([SHOP], await saying("web")));
  expect(await askOn(session, { headers: { host: "other.test" } })).toMatchObject({ status: 400 });
});

test.for(VERSIONS)(
  "%s: a body that is cut off does not look complete to the target",
  async (version) => {
    const [started, start] = signal<IncomingMessage>();
    const proxy = await openProxy([PLAIN], await serveHttp(start));
    const client =
      version === "HTTP/2"
        ? (await openSession(proxy)).request({ ":method": "POST" })
        : await dial(proxy.http);
    client
      .on("error", () => undefined)
      .write(version === "HTTP/2" ? "a" : `${GET}${CHUNKED}\r\n1\r\na\r\n`);
    const body = textOf(await started);
    client.destroy(new Error("cut off"));
    await expect(body).rejects.toThrow("aborted");
  },
);

test.for([
  ["too many pipelined requests", `${GET}\r\n`.repeat(STREAMS_MAX + 1)],
  [
    "too large pipelined requests",
    `${GET}A: ${"a".repeat(HEAD_BYTES_MAX - 100)}\r\n\r\n`.repeat(4),
  ],
  ["a WebSocket behind an open request", `${GET}\r\n${GET}${UPGRADE}\r\n`],
])("closes a connection with %s", async ([, text]) => {
  const proxy = await openProxy([PLAIN], await serve(() => undefined));
  const socket = await dial(proxy.http);
  socket.write(text!);
  expect(await restOf(socket)).toBe("");
  await expect.poll(() => proxy.forwarder.stats.routes).toMatchObject([{ open: 0 }]);
});

test("limits the streams of HTTP/2, and closes a connection that cancels too many", async () => {
  const proxy = await openProxy([SHOP], await serve(() => undefined));
  const session = await openSession(proxy);
  await once(session, "remoteSettings");
  expect(session.remoteSettings.maxConcurrentStreams).toBe(STREAMS_MAX);
  let cancels = 0;
  for (; !session.destroyed && cancels < 10 * CANCELS_MAX; cancels += 50) {
    const streams = Array.from({ length: 50 }, () =>
      session.request().on("error", () => undefined),
    );
    await new Promise((resolve) => session.ping(resolve));
    for (const stream of streams) stream.close(8);
  }
  expect(session.destroyed).toBe(true);
  expect(cancels).toBeGreaterThan(CANCELS_MAX);
  await expect.poll(() => proxy.forwarder.stats.routes).toMatchObject([{ open: 0 }]);
});

describe.for(VERSIONS)("%s", (version) => {
  test("turns an invalid answer into status 502", async () => {
    let text = "";
    const proxy = await openProxy(
      [SHOP],
      await serve((socket) => socket.once("data", () => socket.end(text))),
    );
    for (text of [
      "",
      "SSH-2.0\r\n",
      "HTTP/1.1 099 Low\r\n\r\n",
      "HTTP/1.1 101 Unasked\r\n\r\n",
      "HTTP/1.1 200 OK\r\nA b: c\r\n\r\n",
      "HTTP/1.1 200 OK\r\nA: b\rC: d\r\n\r\n",
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n",
      "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
      "HTTP/1.1 103 Hint\r\n\r\n".repeat(HEAD_BYTES_MAX / 10),
    ]) {
      expect([text, (await ask(proxy, version)).status]).toEqual([text, 502]);
    }
    proxy.apply({ routes: { put: [{ ...SHOP, protocol: "h2c" }] } });
    expect(await ask(proxy, version)).toMatchObject({ status: 502 });
  });

  test.for([
    "Content-Length: 9\r\n\r\npart",
    `${CHUNKED}\r\n4\r\npart\r\n`,
    `${CHUNKED}\r\n1\r\npart\r\n`,
  ])("an answer that is cut off does not look complete to the client: %j", async (rest) => {
    const proxy = await openProxy([SHOP], await replying(`HTTP/1.1 200 OK\r\n${rest}`));
    await expect(ask(proxy, version)).rejects.toThrow();
  });
});

test("does not keep a connection whose answer has both a length and chunks", async () => {
  const [ended, end] = signal();
  const answer = `HTTP/1.1 200 OK\r\nContent-Length: 99\r\n${CHUNKED}\r\n2\r\nok\r\n0\r\n\r\n`;
  const server = await serve((socket) =>
    socket.on("data", () => socket.write(answer)).on("end", end),
  );
  expect(await ask(await openProxy([PLAIN], server), "plain")).toMatchObject({ body: "ok" });
  await ended;
});

test("never gives bytes behind an answer to the next client", async () => {
  const answer = (body: string): string => `HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n${body}`;
  const server = await serve((socket) =>
    socket.on("data", () => socket.write(answer("a") + answer("b"))),
  );
  const proxy = await openProxy([PLAIN], server);
  for (let count = 0; count < 2; count++) {
    expect(await ask(proxy, "plain")).toMatchObject({ body: "a" });
  }
});

test("one key gets half of the places that others leave", () => {
  const shares = new FairShareLimiter(100);
  const fill = (key: string): number => {
    let count = 0;
    for (; shares.hasCapacity(key); count++) shares.take(key);
    return count;
  };
  expect(["a", "b", "c"].map(fill)).toEqual([50, 25, 13]);
  for (let count = 0; count < 50; count++) shares.release("a");
  expect(fill("a")).toBe(31);
});

test("the addresses of one IPv6 network count as one client", () => {
  expect(
    ["2001:db8::1", "2001:db8:0:0:1::", "2001::1:2:3:4:5", "192.0.2.1"].map(networkOf),
  ).toEqual(["2001:db8:0:0", "2001:db8:0:0", "2001:0:0:1", "192.0.2.1"]);
});
