import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { get, type IncomingMessage, type ServerResponse } from "node:http";
import { createGunzip } from "node:zlib";
import { expect, test } from "vitest";
import { Compressors } from "../../../src/http/targets/compressors.ts";
import { INLINE_GZIP_BYTES_MAX } from "../../../src/limits.ts";
import { HOST } from "../../support.ts";
import {
  ask,
  decoded,
  mirror,
  openProxy,
  PLAIN,
  type Proxy,
  serveH2c,
  serveHttp,
  signal,
  textOf,
  VERSIONS,
} from "../support.ts";

const ROUTE = { ...PLAIN, compress: true };
const PAGE = "<p>A page</p>".repeat(200);
const HTML = { "content-type": "text/html; charset=utf-8" };
const GZIP = { "accept-encoding": "br, gzip" };
const GZIP_TAG = '"v1-waggle-gzip"';

async function openWith(headers: object, body = PAGE, status = 200): Promise<Proxy> {
  const all = { ...HTML, "content-length": body.length, ...headers };
  return openProxy(
    [ROUTE],
    await serveHttp((_request, response) => response.writeHead(status, all).end(body)),
  );
}

/** Opens a request, and leaves its body to the test on both sides. */
async function openStream(): Promise<{ sent: ServerResponse; received: IncomingMessage }> {
  const [served, onServed] = signal<ServerResponse>();
  const server = await serveHttp((_request, response) => {
    response.writeHead(200, { "content-type": "application/x-ndjson" }).flushHeaders();
    onServed(response);
  });
  const { http: port } = await openProxy([ROUTE], server);
  const request = get({ host: HOST, port, headers: { host: "shop.test", ...GZIP }, agent: false });
  const [received] = (await once(request, "response")) as [IncomingMessage];
  return { sent: await served, received };
}

test.for(VERSIONS)("%s: a text is compressed, and its headers follow", async (version) => {
  const own = { etag: '"v1"', vary: "Origin", "accept-ranges": "bytes" };
  for (const body of [PAGE, randomBytes(INLINE_GZIP_BYTES_MAX).toString("hex")]) {
    const reply = await ask(await openWith(own, body), version, { headers: GZIP });
    expect(decoded(reply)).toBe(body);
    expect(reply.body.length).toBeLessThan(body.length * 0.7);
    expect(reply.headers).toMatchObject({ etag: GZIP_TAG, vary: "Origin, Accept-Encoding" });
    expect(reply.headers).not.toHaveProperty("accept-ranges");
  }
});

test.for([
  ["gzip;q=0.5", "gzip"],
  ["*", "gzip"],
  ["GZIP", "gzip"],
  ["gzip; q=0.0, *", undefined],
  ["br, x-gzipped", undefined],
  ["", undefined],
])("a client that accepts %j gets the encoding %s", async ([accepted, encoding]) => {
  const reply = await ask(await openWith({}), "plain", {
    headers: { "accept-encoding": accepted! },
  });
  expect([reply.headers["content-encoding"], reply.headers.vary]).toEqual([
    encoding,
    "Accept-Encoding",
  ]);
  expect(decoded(reply)).toBe(PAGE);
});

test.for<[string, object, string?, number?]>([
  ["an image", { "content-type": "image/png" }],
  ["an event stream", { "content-type": "text/event-stream" }],
  ["gRPC", { "content-type": "application/grpc-web+json" }],
  ["an encoded body", { "content-encoding": "br" }],
  ["no-transform", { "cache-control": "public, no-transform" }],
  ["a range", {}, PAGE, 206],
  ["a short body", {}, "short"],
])("%s stays as it is", async ([, headers, body = PAGE, status]) => {
  const reply = await ask(await openWith(headers, body, status), "plain", { headers: GZIP });
  expect([reply.body, reply.headers["content-length"]]).toEqual([body, String(body.length)]);
});

test("a fixed Cache-Control does not lift no-transform", async () => {
  const proxy = await openWith({ "cache-control": "no-transform" });
  proxy.apply({
    routes: { put: [{ ...ROUTE, responseHeaders: { "Cache-Control": "no-cache" } }] },
  });
  expect((await ask(proxy, "plain", { headers: GZIP })).body).toBe(PAGE);
});

test("a client can forbid compression with no-transform", async () => {
  const headers = { ...GZIP, "cache-control": "no-transform" };
  expect((await ask(await openWith({}), "plain", { headers })).body).toBe(PAGE);
});

test.for([
  ["PUT", "if-match", `"a", ${GZIP_TAG}`, '"a", "v1"'],
  ["PUT", "if-match", `W/"a", W/${GZIP_TAG}`, 'W/"a", "v1"'],
  ["PUT", "if-match", '"v1-gzip"', '"v1-gzip"'],
  ["PUT", "if-none-match", GZIP_TAG, '"v1"'],
  ["PUT", "x-amz-copy-source-if-match", "v1-waggle-gzip", "v1"],
  ["MOVE", "if", `</a> ([${GZIP_TAG}])`, '</a> (["v1"])'],
  ["GET", "if-none-match", GZIP_TAG, GZIP_TAG],
  ["GET", "x-note", GZIP_TAG, GZIP_TAG],
] as const)(
  "on a route without compression, %s with %s: %s reaches the target as %s",
  async ([method, name, sent, received]) => {
    const proxy = await openProxy([PLAIN], await mirror());
    const { body } = await ask(proxy, "plain", { method, headers: { ...GZIP, [name]: sent } });
    expect(JSON.parse(body)).toMatchObject({ headers: { [name]: received } });
  },
);

test.for([
  ["video/mp4", "if-range", "Wed, 01 Jan 2020 00:00:00 GMT", 206],
  ["text/html", "if-range", "Wed, 01 Jan 2020 00:00:00 GMT", 200],
  ["text/html", "if-range", '"v1"', 206],
  ["text/html", "if-match", GZIP_TAG, 200],
] as const)("a range of %s with %s: %s gets status %i", async ([type, name, value, status]) => {
  const server = await serveHttp(({ headers: { range } }, response) =>
    response.writeHead(range === undefined ? 200 : 206, { "content-type": type }).end(PAGE),
  );
  const headers = { ...GZIP, range: "bytes=100-", [name]: value };
  expect((await ask(await openProxy([ROUTE], server), "plain", { headers })).status).toBe(status);
});

test("a fixed Vary header still names the encoding", async () => {
  const proxy = await openWith({});
  proxy.apply({ routes: { put: [{ ...ROUTE, responseHeaders: { Vary: "Origin" } }] } });
  expect((await ask(proxy, "plain", { headers: GZIP })).headers.vary).toBe(
    "Origin, Accept-Encoding",
  );
});

test("the trailers of an HTTP/2 target follow the compressed body", async () => {
  const server = await serveH2c((stream) => {
    stream.respond(HTML, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ sum: "1" })).end(PAGE);
  });
  const proxy = await openProxy([{ ...ROUTE, protocol: "h2c" }], server);
  const reply = await ask(proxy, "HTTP/2", { headers: GZIP });
  expect([reply.headers["content-encoding"], decoded(reply)]).toEqual(["gzip", PAGE]);
  expect(reply.trailers).toMatchObject({ sum: "1" });
});

test("each part of a stream arrives before the next one is written", async () => {
  const { sent, received } = await openStream();
  const lines = received.pipe(createGunzip());
  for (const line of ["1\n", "2\n", "3\n"]) {
    sent.write(line);
    expect(String(await once(lines, "data"))).toBe(line);
  }
  sent.end();
  await once(lines, "end");
});

test("a stream that breaks off does not look complete", async () => {
  const { sent, received } = await openStream();
  sent.write(PAGE, () => sent.destroy());
  await expect(textOf(received)).rejects.toThrow("aborted");
});

test("a client that does not read stops the target, and later gets every byte", async () => {
  const { sent, received } = await openStream();
  const chunk = randomBytes(256 * 1024);
  const isDrained = () =>
    once(sent, "drain", { signal: AbortSignal.timeout(500) }).then(
      () => true,
      () => false,
    );
  let chunks = 1;
  while (sent.write(chunk) || (await isDrained())) expect(++chunks).toBeLessThan(400);
  sent.end();
  expect((await textOf(received.pipe(createGunzip()))).length).toBe(chunks * chunk.length);
});

test("beyond its budget, a process compresses no further response", () => {
  const compressors = new Compressors(() => 1);
  expect([compressors.take(), compressors.take()]).toEqual([true, false]);
  compressors.release();
  expect(compressors.take()).toBe(true);
});

test("each turn of the event loop compresses only a share of the short bodies", async () => {
  const compressors = new Compressors(() => 5);
  const done: number[] = [];
  for (const job of [1, 2, 3, 4, 5]) {
    compressors.runInline({ bytes: INLINE_GZIP_BYTES_MAX / 2, run: () => done.push(job) });
  }
  for (const expected of ["1,2", "1,2,3,4", "1,2,3,4,5"]) {
    expect(done.join()).toBe(expected);
    await new Promise(setImmediate);
  }
});
