import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { RouteJson } from "@waggle/client";
import { expect, onTestFinished, test } from "vitest";
import type { ProbeTarget } from "../../src/reach/nodes.ts";
import { probeRoute } from "../../src/reach/routes.ts";

const relay: RequestListener = (_, response) => response.end("ok\n");
const stranger: RequestListener = (_, response) => response.end("<h1>For sale</h1>");

/** Resolves to the URL. Its name leads to 127.0.0.1. */
async function serve(listener: RequestListener, pem?: Buffer): Promise<string> {
  const server = pem
    ? createHttpsServer({ key: pem, cert: pem }, listener)
    : createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `${pem ? "https" : "http"}://shop.localhost:${(server.address() as AddressInfo).port}`;
}

async function visit(url: string, address: string, more: Partial<RouteJson> = {}): Promise<string> {
  const place = {
    name: "a",
    address,
    node: { Description: {}, Status: {}, Spec: {} },
  } as ProbeTarget;
  const route = { Host: "shop.localhost", URL: url, ...more } as RouteJson;
  const { answers, obstacles } = await probeRoute(route, [place]);
  return [answers, ...obstacles.map(({ message, fix }) => `${message}: ${fix}`)].join("\n");
}

test("a route answers at a node, and at a load balancer", async () => {
  const url = await serve(relay);
  expect(await visit(url, "127.0.0.1")).toBe("true");
  expect(await visit(url, "127.0.0.2")).toBe("true");
});

test("a name that leads to another server is blamed, with the right address", async () => {
  expect(await visit(await serve(stranger), "127.0.0.2")).toMatch(
    /^false\nthe DNS record of shop.localhost leads to 127.0.0.1, where another server answers: point .* to 127.0.0.2/,
  );
});

test("another server at the port of a node is no answer", async () => {
  expect(await visit(await serve(stranger), "127.0.0.1")).toMatch(
    /^false\n.* leads to 127.0.0.1, where another server answers: swarm-node explain node a$/,
  );
});

test("the relay's answer may arrive in pieces", async () => {
  const url = await serve((_, response) => {
    response.write("o", () => setImmediate(() => setImmediate(() => response.end("k\n"))));
  });
  expect(await visit(url, "127.0.0.2")).toBe("true");
});

test("a server that breaks its answer off is no answer", async () => {
  const url = await serve(({ socket }) =>
    socket.end("HTTP/1.1 200 OK\r\ncontent-length: 3\r\n\r\n"),
  );
  expect(await visit(url, "127.0.0.2")).toMatch(/^false\n.*gives no answer \(ECONNRESET\)/);
});

test("a closed port of a node is blamed, also for a wildcard", async () => {
  const closed = /^false\nport 1 of a \(127.0.0.1\) refuses connections: allow it[^\n]*$/;
  expect(await visit("http://shop.localhost:1", "127.0.0.1")).toMatch(closed);
  expect(await visit("http://*.shop.test:1", "127.0.0.1", { Host: "*.shop.test" })).toMatch(closed);
});

test(
  "a certificate that this machine does not accept is named",
  { tags: ["openssl"] },
  async () => {
    const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=shop.localhost -keyout -";
    const url = await serve(relay, execFileSync("openssl", request.split(" "), { stdio: "pipe" }));
    expect(await visit(url, "127.0.0.1", { Certificate: { Source: "own" } })).toMatch(
      /^true\n.*certificate of shop.localhost \(DEPTH_ZERO_SELF_SIGNED_CERT\)/,
    );
  },
);
