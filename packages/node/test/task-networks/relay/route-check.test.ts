import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createH2cServer } from "node:http2";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import type { Clock } from "../../../src/base/clock.ts";
import { httpProbe } from "../../../src/system/http-probe.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { runRouteCheck } from "../../../src/task-networks/relay/route-check.ts";

async function check(server: Server, isH2c = false, clock = systemClock) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const address = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
  return runRouteCheck({ askTask: httpProbe, clock }, address, {
    url: "https://shop.test/up?key=1",
    port: 80,
    isH2c,
  });
}

const failing = (result: string) => ({
  failure: `failing the check of its route: GET /up ${result}`,
});

test.each([false, true])("the request looks like one of the route (h2c: %s)", async (isH2c) => {
  let seen: unknown[] = [];
  const create = (isH2c ? createH2cServer : createServer) as typeof createServer;
  const server = create(({ url, headers }, response) => {
    seen = [url, headers[isH2c ? ":authority" : "host"], headers["x-forwarded-proto"]];
    response.write("an endless body");
  });
  expect(await check(server, isH2c)).toBeUndefined();
  expect(seen).toEqual(["/up?key=1", "shop.test", "https"]);
});

test.each([
  [204, "", undefined],
  [404, "", "got status 404"],
  [500, "", "got status 500"],
  [302, "https://shop.test/200", undefined],
  [302, "/500", "got status 500 at /500"],
  [302, "/up?key=1", "got status 302, too many redirects"],
  [301, "https://other.test/200", "got status 301, a redirect to https://other.test"],
])("status %i with the location %j", async (status, location, result) => {
  const server = createServer(({ url = "" }, response) =>
    response.writeHead(Number(url.slice(1)) || status, { location }).end(),
  );
  expect(await check(server)).toEqual(result && failing(result));
});

test.each([false, true])("a closed connection is no failure yet (h2c: %s)", async (isH2c) => {
  const server = createTcpServer((socket) => socket.destroy());
  expect(await check(server, isH2c)).toBe("the task does not answer GET /up on port 80 yet");
});

test.each([false, true])("a hanging answer is a failure (h2c: %s)", async (isH2c) => {
  const clock: Clock = { ...systemClock, setTimer: (_, fire) => systemClock.setTimer(50, fire) };
  const server = isH2c ? createH2cServer() : createServer();
  expect(await check(server, isH2c, clock)).toEqual(failing("got no answer within 5 s"));
});

test.each([false, true])("a server error is quoted (h2c: %s)", async (isH2c) => {
  const create = (isH2c ? createH2cServer : createServer) as typeof createServer;
  const server = create((_, response) => response.writeHead(500).end("<p>No database</p>"));
  expect(await check(server, isH2c)).toEqual(failing("got status 500 (No database)"));
});
