import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { serveHalfClosed } from "../../src/server/half-close.ts";
import { type Engine, openEngine } from "../support/engine.ts";
import { openFakeEngine } from "../support/fake-engine.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
});
afterEach(() => engine.close());

test.each(["HTTP/1.0", "HTTP/1.1\r\nHost: docker"])(
  "a client that closes its side after a request of %j gets the answer",
  async (version) => {
    const fake = await openFakeEngine(`${engine.socketPath}.engine`);
    onTestFinished(() => fake.close());
    engine.engineSocket = fake.socketPath;
    fake.answer = (_, response) => void response.end("no images");
    const client = connect(engine.socketPath).end(`GET /images/json ${version}\r\n\r\n`);
    expect(await text(client)).toMatch(/^HTTP\/1.1 200 .*no images/s);
  },
);

test.each([
  ["is gone", "destroy", 3_600_000],
  ["has closed its side, after a time without data", "end", 10],
] as const)("a stream ends if its client %s", async (_, close, idleMs) => {
  const server = createServer();
  onTestFinished(() => void server.close());
  serveHalfClosed(server, idleMs);
  const path = `${engine.socketPath}.own`;
  await once(server.listen(path), "listening");
  const client = connect(path).resume();
  client.write("GET /events HTTP/1.1\r\nHost: docker\r\n\r\n");
  const [, response] = (await once(server, "request")) as [unknown, ServerResponse];
  client[close]();
  await once(response, "close");
  expect(response.writableEnded).toBe(false);
});
