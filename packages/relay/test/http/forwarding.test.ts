import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { connect as connectHttp2, type ServerHttp2Stream } from "node:http2";
import { describe, expect, onTestFinished, test } from "vitest";
import { dial, HOST, say } from "../support.ts";
import {
  ask,
  askOn,
  dialTls,
  mirror,
  openProxy,
  openSession,
  openWebSocket,
  PLAIN,
  replying,
  restOf,
  serveH2c,
  serveHttp,
  SHOP,
  signal,
  textOf,
  UPGRADE,
  VERSIONS,
} from "./support.ts";

const GRPC = { ...SHOP, protocol: "h2c" } as const;
const digestOf = (data: Buffer): string => createHash("sha256").update(data).digest("hex");

describe.for(VERSIONS)("%s", (version) => {
  test("tells the target the client's address, and drops fields that claim another", async () => {
    const proxy = await openProxy([SHOP], await mirror());
    const forged = [
      "X-Forwarded-For",
      "X_Forwarded_For",
      "X-Forwarded-Port",
      "X-Real-IP",
      "Forwarded",
      "Proxy",
    ];
    const headers = {
      ...Object.fromEntries(forged.map((name) => [name, "1"])),
      cookie: ["a=1", "b=2"],
    };
    const reply = await ask(proxy, version, {
      method: "POST",
      path: "/a%2Fb?c",
      headers,
      body: "text",
    });
    const seen = JSON.parse(reply.body) as { headers: Record<string, string> };
    const { "content-length": _length, "transfer-encoding": _coding, ...fields } = seen.headers;
    expect(seen).toMatchObject({ method: "POST", url: "/a%2Fb?c", body: "text" });
    expect(fields).toEqual({
      host: "shop.test",
      cookie: "a=1; b=2",
      "x-forwarded-for": expect.stringMatching(/^127\./) as string,
      "x-forwarded-proto": "https",
      "x-forwarded-host": "shop.test",
    });
  });

  test("passes on repeated fields, bytes outside ASCII and trailers, but not fields of the connection", async () => {
    const name = Buffer.from('attachment; filename="voilà').toString("latin1");
    const head = `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Made\r\nSet-Cookie: a\r\nSet-Cookie: b\r\nETag: 1\r\nETag: 2\r\nConnection: close, X-Hop\r\nX-Hop: 1\r\nKeep-Alive: timeout=1\r\nX-Name: ${name}\r\n`;
    const body = "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Sum: 7\r\n\r\n";
    const reply = await ask(await openProxy([SHOP], await replying(head + body)), version);
    expect(reply).toMatchObject({ status: 201, body: "ok", trailers: { "x-sum": "7" } });
    expect(reply.headers).toMatchObject({ "set-cookie": ["a", "b"], "x-name": name });
    expect(Object.keys(reply.headers).filter((key) => /hop|keep/.test(key))).toEqual([]);
  });

  test.for([
    ["HEAD", "200 OK\r\nContent-Length: 5\r\n\r\n", ""],
    ["GET", "204 None\r\n\r\n", ""],
    ["GET", "304 Same\r\nContent-Length: 5\r\n\r\n", ""],
    ["GET", "200 OK\r\n\r\nuntil the end", "until the end"],
  ])("finds the end of the answer to %s: %j", async ([method, text, body]) => {
    const proxy = await openProxy([SHOP], await replying(`HTTP/1.1 ${text}`));
    const status = Number.parseInt(text!);
    expect(await ask(proxy, version, { method: method! })).toMatchObject({ status, body });
  });

  test.for(["http", "h2c"] as const)(
    "carries large bodies in both directions, to a target with %s",
    async (protocol) => {
      const echo = await (protocol === "http"
        ? serveHttp((request, response) => request.pipe(response))
        : serveH2c((stream) => stream.pipe(stream)));
      const proxy = await openProxy([{ ...SHOP, protocol }], echo);
      const body = randomBytes(3_000_000);
      const reply = await ask(proxy, version, { method: "PUT", body });
      expect(digestOf(Buffer.from(reply.body, "latin1"))).toBe(digestOf(body));
    },
  );

  test("refuses a body above the route's limit, with or without a stated length", async () => {
    const proxy = await openProxy([{ ...SHOP, bodyBytesMax: 10 }], await mirror());
    const unstated = version === "HTTP/2" ? {} : { "transfer-encoding": "chunked" };
    const statusOf = async (bytes: number, headers: Record<string, string>) =>
      (await ask(proxy, version, { method: "POST", body: "x".repeat(bytes), headers })).status;
    expect(await statusOf(10, unstated)).toBe(200);
    expect(await statusOf(11, unstated)).toBe(413);
    expect(await statusOf(11, { "content-length": "11" })).toBe(413);
  });
});

test("sends the head and each part of a stream at once, and tells the target when the client leaves", async () => {
  const [started, start] = signal<ServerResponse>();
  const proxy = await openProxy([PLAIN], await serveHttp((_request, response) => start(response)));
  const socket = await dial(proxy.http);
  socket.write("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n");
  const response = await started;
  response.flushHeaders();
  expect(String(await once(socket, "data"))).toMatch(/^HTTP\/1.1 200 /);
  response.write("event");
  expect(String(await once(socket, "data"))).toContain("event");
  socket.destroy();
  await once(response, "close");
});

test.for(VERSIONS)("%s: stops reading an answer that the client does not take", async (version) => {
  const [started, start] = signal<ServerResponse>();
  const proxy = await openProxy([SHOP], await serveHttp((_request, response) => start(response)));
  const client =
    version === "HTTP/2" ? (await openSession(proxy)).request() : await dialTls(proxy, "shop.test");
  if (version !== "HTTP/2") client.write("GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n");
  const response = await started;
  const part = Buffer.alloc(2 ** 20);
  let megabytes = 0;
  const send = (): void => {
    if (++megabytes < 100) response.write(part, send);
  };
  send();
  let before = 0;
  await expect.poll(() => before === (before = megabytes)).toBe(true);
  expect(megabytes).toBeLessThan(50);
  client.on("error", () => undefined).resume();
  await expect.poll(() => megabytes).toBeGreaterThan(before);
});

test("answers pipelined requests in order, and takes whole URLs, other upgrades and `expect`", async () => {
  const proxy = await openProxy([PLAIN], await mirror());
  const socket = await dial(proxy.http);
  const post = "HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 1\r\n";
  expect(await say(socket, `POST /1 ${post}Expect: 100-continue\r\n\r\n`)).toMatch(
    /^HTTP\/1.1 100 /,
  );
  socket.write(`aPOST http://shop.test/2 ${post}\r\nb`);
  socket.write(
    `POST /3 ${post}Connection: Upgrade, X-Hop, close\r\nUpgrade: h2c\r\nX-Hop: 1\r\n\r\nc`,
  );
  const text = await restOf(socket);
  expect(text.match(/(?<="(?:url|body)":")[^"]*/g)).toEqual(["/1", "a", "/2", "b", "/3", "c"]);
  expect(text).not.toMatch(/x-hop|h2c|expect/i);
});

test("carries a WebSocket until one side closes it, and passes on its refusal", async () => {
  const proxy = await openProxy([SHOP], await mirror());
  const socket = await openWebSocket(proxy);
  expect(await say(socket, "ping")).toBe("ping");
  const data = randomBytes(2_000_000);
  expect(digestOf(Buffer.from(await restOf(socket.end(data)), "latin1"))).toBe(digestOf(data));
  const refused = await dialTls(proxy, "shop.test");
  refused.write(`GET /refused HTTP/1.1\r\nHost: shop.test\r\n${UPGRADE}\r\n`);
  expect(await restOf(refused)).toMatch(/^HTTP\/1.1 403 .*\r\n\r\nno$/s);
  await expect
    .poll(() => proxy.forwarder.stats)
    .toMatchObject({
      connectionsOpen: 0,
      routes: [{ id: "shop", statusCounts: [1, 0, 0, 1, 0], open: 0 }],
    });
});

describe("gRPC", () => {
  const CALL = {
    ":method": "POST",
    ":authority": "shop.test",
    "content-type": "application/grpc",
    te: "trailers",
  };

  test.for(["TLS", "no TLS"])(
    "streams in both directions and ends with trailers, with %s",
    async (mode) => {
      const server = await serveH2c((stream, { te }) => {
        stream.respond({ "x-te": te }, { waitForTrailers: true });
        stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).pipe(stream);
      });
      const proxy = await openProxy([{ ...GRPC, tls: false }], server);
      const session =
        mode === "TLS" ? await openSession(proxy) : connectHttp2(`http://${HOST}:${proxy.http}`);
      onTestFinished(() => session.on("error", () => undefined).destroy());
      const stream = session.request(CALL);
      expect((await once(stream, "response"))[0]).toMatchObject({ "x-te": "trailers" });
      for (const message of ["one", "two"]) {
        stream.write(message);
        expect(String(await once(stream, "data"))).toBe(message);
      }
      expect((await once(stream.end(), "trailers"))[0]).toMatchObject({ "grpc-status": "0" });
    },
  );

  test("keeps an answer that has only trailers in one frame", async () => {
    const server = await serveH2c((stream) =>
      stream.respond({ "grpc-status": "5" }, { endStream: true }),
    );
    const stream = (await openSession(await openProxy([GRPC], server))).request(CALL);
    const [headers, flags] = (await once(stream, "response")) as [object, number];
    expect([headers, flags & 1]).toMatchObject([{ "grpc-status": "5" }, 1]);
  });

  test("opens another connection when the target allows no further stream", async () => {
    const options = { settings: { maxConcurrentStreams: 2 } };
    const server = await serveH2c((stream) => stream.respond(), options);
    const session = await openSession(await openProxy([GRPC], server));
    for (let count = 0; count < 5; count++) {
      const stream = session.request(CALL).on("error", () => undefined);
      expect((await once(stream, "response"))[0]).toMatchObject({ ":status": 200 });
    }
  });

  test("passes on a reset of either side as a reset", async () => {
    const streams: ServerHttp2Stream[] = [];
    const server = await serveH2c((stream, { ":path": path }) => {
      streams.push(stream);
      stream.write("part", () => path === "/fails" && stream.destroy(new Error("failed")));
    });
    const session = await openSession(await openProxy([GRPC], server));
    await expect(askOn(session, { path: "/fails" })).rejects.toThrow();
    const stream = session.request(CALL).on("error", () => undefined);
    await once(stream, "data");
    stream.destroy(new Error("cancelled"));
    await textOf(streams[1]!).catch(() => undefined);
    expect(streams[1]!.rstCode).toBe(8);
  });
});
