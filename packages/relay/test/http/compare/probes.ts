import type { Probe } from "./run-probe.ts";

const lines = (...all: string[]): string => `${all.join("\r\n")}\r\n\r\n`;
const request = (start: string, ...fields: string[]): string =>
  lines(`${start} HTTP/1.1`, "Host: shop.test", ...fields);
const get = (...fields: string[]): string => request("GET /", ...fields);
const head = (status: string, ...fields: string[]): string =>
  lines(`HTTP/1.1 ${status}`, "Content-Type: a/b", "Connection: close", ...fields);
const ok = (...fields: string[]): string => `${head("200 OK", "Content-Length: 2", ...fields)}ok`;
const many = (count: number, textOf: (at: number) => string): string[] =>
  Array.from({ length: count }, (_, at) => textOf(at));
const upgrade = (start: string, protocol: string, ...fields: string[]): Probe => ({
  request: request(start, "Connection: Upgrade", `Upgrade: ${protocol}`, ...fields),
  answer: lines("HTTP/1.1 101 Yes", "Connection: Upgrade", `Upgrade: ${protocol}`),
});
const CHUNKED = "Transfer-Encoding: chunked";
const UTF8 = Buffer.from("voilà").toString("latin1");
const cookies = (count: number, bytes: number): string[] =>
  many(count, (at) => `c${at}=${"v".repeat(bytes)}`);
const GRPC = {
  ":method": "POST",
  ":path": "/h2c",
  "content-type": "application/grpc",
  te: "trailers",
};

const REQUESTS: Record<string, Probe> = {
  "a WebSocket": upgrade("GET /", "websocket"),
  "an upgrade with Expect": {
    ...upgrade("POST /", "tcp", "Expect: 100-continue", "Content-Length: 2"),
    body: "{}",
  },
  "a WebSocket of Firefox": {
    ...upgrade("GET /", "websocket"),
    request: get("Connection: keep-alive, Upgrade", "Upgrade: websocket"),
  },
  "an upgrade of Headscale": upgrade("POST /", "tailscale-control-protocol", "Content-Length: 0"),
  "an upgrade of kubectl": upgrade("POST /", "SPDY/3.1", "X-Stream: v4", "X-Stream: v3"),
  "an upgrade of docker exec": { ...upgrade("POST /", "tcp", "Content-Length: 2"), body: "{}" },
  "an upgrade with a large body": {
    ...upgrade("POST /", "tcp", "Content-Length: 200000"),
    body: "x".repeat(200_000),
  },
  "an upgrade with chunks": { ...upgrade("POST /", "tcp", CHUNKED), body: "2\r\n{}\r\n0\r\n\r\n" },
  "an upgrade that the task ignores": {
    ...upgrade("POST /", "tcp", "Content-Length: 2"),
    body: "{}",
    answer: ok(),
  },
  "an upgrade to h2c": upgrade("GET /", "h2c"),
  "an upgrade to TLS": upgrade("GET /", "TLS/1.2"),
  "an upgrade without Connection": { request: get("Upgrade: websocket") },
  "status 426": {
    request: get(),
    answer: head("426 Upgrade", "Upgrade: websocket", "Content-Length: 0"),
  },
  "a method of WebDAV": { request: request("PROPFIND /", "Content-Length: 2"), body: "<>" },
  "an unknown method": { request: request("BAN /") },
  "an unknown method with a dash": { request: request("VERSION-CONTROL /") },
  "an unknown method with HTTP/2": { request: { ":method": "BAN" } },
  TRACE: { request: request("TRACE /") },
  "OPTIONS *": { request: request("OPTIONS *") },
  CONNECT: { request: request("CONNECT shop.test:443") },
  "HTTP/1.0": {
    request: lines("GET / HTTP/1.0", "Host: shop.test"),
    answer: `${head("200 OK", CHUNKED)}2\r\nok\r\n0\r\n\r\n`,
  },
  "HTTP/1.0 without a host": { request: lines("GET / HTTP/1.0") },
  "a whole URL": { request: request("GET https://shop.test/a?b") },
  "a whole URL without a path": { request: request("GET https://shop.test?b") },
  "a whole URL with the default port": { request: request("GET https://shop.test:443/a") },
  "a whole URL without a Host field": { request: lines("GET https://shop.test/a HTTP/1.0") },
  "a whole URL with another Host field": {
    request: lines("GET https://shop.test/a HTTP/1.1", "Host: other.test"),
  },
  "a host in capitals, with a dot": { request: lines("GET / HTTP/1.1", "Host: SHOP.test.") },
  "an empty line before the request": { request: `\r\n${get()}` },
  "bare line feeds in a request": { request: get().replaceAll("\r", "") },
  "a folded field in a request": { request: get("A: b", " c") },
  "a repeated length": {
    request: request("POST /", "Content-Length: 2", "Content-Length: 2"),
    body: "ab",
  },
  "a length beside chunks": {
    request: request("POST /", "Content-Length: 2", CHUNKED),
    body: "2\r\nab\r\n0\r\n\r\n",
  },
  "odd characters in a query": { request: request('GET /a?b={"c"}|[d]^`\\%zz;e') },
  "odd characters in a path": { request: request("GET /a|b[c]//d%2Fe;f=%20") },
  "UTF-8 in a path": { request: request(`GET /${UTF8}?${UTF8}`) },
  "UTF-8 in a path with HTTP/2": { request: { ":path": `/${UTF8}?${UTF8}` } },
  "a fragment": { request: request("GET /a?b#c") },
  "dots in a path": { request: request("GET /a/../b") },
  "encoded dots in a path": { request: request("GET /a/..%2Fb") },
  "odd bytes in a request's fields": { request: get(`A: ${UTF8}`, "B:", "C: d\te", "F_G: h") },
  "odd bytes in fields with HTTP/2": { request: { a: UTF8, b: "", c: "d\te", f_g: "h" } },
  "a control character in a request's field": { request: get("A: b\u0001c") },
  "repeated fields of a request": { request: get("Accept: a", "Accept: b", "Authorization: c") },
  "two Cookie fields": { request: get("Cookie: a=1", "Cookie: b=2") },
  "Proxy-Authorization": { request: get("Proxy-Authorization: Basic YTpi") },
  "Forwarded and X-Real-IP": { request: get("Forwarded: for=a", "X-Real-IP: 192.0.2.1") },
  "a field that Connection names": { request: get("Connection: a", "A: b") },
  "many cookies with HTTP/2": { request: { cookie: cookies(400, 10) } },
  "very many cookies with HTTP/2": { request: { cookie: cookies(900, 1) } },
  "cookies of 28 kB with HTTP/2": { request: { cookie: cookies(180, 150) } },
  "large cookies": { request: get(`Cookie: ${cookies(15, 4_000).join("; ")}`) },
  "large cookies with HTTP/2": { request: { cookie: cookies(15, 4_000) } },
  "many fields in a request": { request: get(...many(300, (at) => `A${at}: b`)) },
  "a long query": { request: request(`GET /?${"a".repeat(20_000)}`) },
  "a GET with a body": { request: get("Content-Length: 2"), body: "ab" },
  "a DELETE with a body with HTTP/2": { request: { ":method": "DELETE" }, body: "ab" },
  "a GET with an empty stream with HTTP/2": { request: {}, body: "" },
  "a POST without a length": { request: request("POST /") },
  "chunks with extensions": {
    request: request("POST /", CHUNKED),
    body: "2;a=b\r\nab\r\n0\r\n\r\n",
  },
  "trailers of a request": {
    request: request("PUT /", CHUNKED, "Trailer: Sum"),
    body: "2\r\nab\r\n0\r\nSum: 7\r\n\r\n",
  },
  "trailers of a request with HTTP/2": {
    request: { ":method": "PUT", trailer: "sum" },
    body: "ab",
    trailers: { sum: "7" },
  },
  Expect: { request: request("PUT /", "Expect: 100-continue", "Content-Length: 2"), body: "ab" },
  "Expect, and the task refuses": {
    request: request("PUT /", "Expect: 100-continue", "Content-Length: 2"),
    body: "ab",
    isEarly: true,
    answer: head("401 No", "Content-Length: 0"),
  },
  "another expectation": { request: get("Expect: other") },
  "an early answer": {
    request: request("PUT /", "Content-Length: 900000"),
    body: "x".repeat(900_000),
    isEarly: true,
    answer: head("413 No", "Content-Length: 0"),
  },
  "an early answer with HTTP/2": {
    request: { ":method": "PUT" },
    body: "x".repeat(900_000),
    isEarly: true,
    answer: head("413 No", "Content-Length: 0"),
  },
  HEAD: { request: request("HEAD /"), answer: head("200 OK", "Content-Length: 5") },
  "HEAD with chunks": { request: request("HEAD /"), answer: head("200 OK", CHUNKED) },
  "HEAD with a body": { request: { ":method": "HEAD" }, answer: ok() },
  gRPC: { request: { ...GRPC, "grpc-timeout": "5S" }, body: "ab" },
  "gRPC with repeated metadata": {
    request: { ...GRPC, "a-bin": ["YQ", "Yg"] },
    body: "ab",
    answer: { b: ["1", "2"] },
  },
  "HTTP/1.1 to a task with HTTP/2": {
    request: request("POST /h2c", "Content-Length: 2", "A: 1", "A: 2"),
    body: "ab",
    answer: { "www-authenticate": ["A", "B"] },
  },
};

const ANSWERS: Record<string, string> = {
  "repeated fields": ok(
    "WWW-Authenticate: A",
    "WWW-Authenticate: B",
    "Set-Cookie: a",
    "Set-Cookie: b",
    "Link: c",
    "Link: d",
  ),
  "a doubled field of one value": ok(
    "X-Content-Type-Options: nosniff",
    "X-Content-Type-Options: nosniff",
  ),
  "two values of a field of one value": ok("Content-Language: a", "Content-Language: b"),
  "two types": ok("Content-Type: c/d"),
  "odd bytes in fields": ok(
    `Content-Disposition: ${UTF8}`,
    "B:",
    "C: d\te",
    "F_G: h",
    "__proto__: a",
  ),
  "a control character in a field": ok("A: b\u0001c"),
  "a space before a colon": ok("A : b"),
  "a space in a name": ok("A b: c"),
  "a line without a colon": ok("Abc"),
  "a folded field": ok("A: b", " c"),
  "bare line feeds": ok().replaceAll("\r", ""),
  "many cookies": ok(...cookies(250, 1).map((each) => `Set-Cookie: ${each}`)),
  "large cookies": ok(...cookies(12, 4_000).map((each) => `Set-Cookie: ${each}`)),
  "Proxy-Authenticate": ok("Proxy-Authenticate: Basic"),
  "no reason": ok().replace(" OK", ""),
  "two spaces before the status": ok().replace(" 200", "  200"),
  "an empty line before the status": `\r\n${ok()}`,
  "status 999": ok().replace("200", "999"),
  "status 103": lines("HTTP/1.1 103 Hints", "Link: </a.css>; rel=preload") + ok(),
  "status 102": lines("HTTP/1.1 102 Processing") + ok(),
  "status 100": lines("HTTP/1.1 100 Continue") + ok(),
  "status 204 with a length": head("204 None", "Content-Length: 0"),
  "status 204 with chunks": `${head("204 None", CHUNKED)}0\r\n\r\n`,
  "status 205": head("205 Reset", "Content-Length: 0"),
  "status 304 with a length": head("304 Same", "Content-Length: 5", "ETag: a"),
  "HTTP/1.0 until the end": "HTTP/1.0 200 OK\r\nContent-Type: a/b\r\n\r\nok",
  "a repeated length": ok("Content-Length: 2"),
  "a length beside chunks": `${head("200 OK", "Content-Length: 2", CHUNKED)}2\r\nok\r\n0\r\n\r\n`,
  "chunked twice": `${head("200 OK", CHUNKED, CHUNKED)}2\r\nok\r\n0\r\n\r\n`,
  "the coding identity": ok("Transfer-Encoding: identity"),
  "the coding gzip": `${head("200 OK", "Transfer-Encoding: gzip, chunked")}2\r\nok\r\n0\r\n\r\n`,
  "a size with many zeros": `${head("200 OK", CHUNKED)}0000000000000002\r\nok\r\n0\r\n\r\n`,
  trailers: `${head("200 OK", CHUNKED, "Trailer: Sum")}2\r\nok\r\n0\r\nSum: 7\r\n\r\n`,
  "more bytes than the length": `${ok()}more`,
  "no answer": "",
};

export const PROBES: readonly (readonly [name: string, probe: Probe])[] = [
  ...Object.entries(REQUESTS),
  ...Object.entries(ANSWERS).flatMap(([name, answer]) => [
    [`an answer with ${name}`, { request: get(), answer }] as const,
    [`an answer with ${name}, over HTTP/2`, { request: {}, answer }] as const,
  ]),
];
