import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { type Duplex, PassThrough, Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { finished, pipeline } from "node:stream/promises";
import { createClient, type Client } from "@waggle/client";
import { TaskAccessError, type TaskConnection } from "@waggle/swarm-state";
import { afterEach, beforeEach, expect, test } from "vitest";
import { FORWARDED_CONNECTIONS_MAX } from "../../src/limits.ts";
import { type Engine, openEngine } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";

let engine: Engine;
let client: Client;
/** How the task treats the next connection. */
let accept: () => TaskConnection;
let nodeFailure: Error | undefined;

function echo(): TaskConnection {
  const output = new PassThrough();
  return { output, send: (input) => pipeline(input, output) };
}

beforeEach(async () => {
  [accept, nodeFailure] = [echo, undefined];
  engine = await openEngine({
    access: () => {
      if (nodeFailure !== undefined) throw nodeFailure;
      return {
        port: (port) => ({
          check: () =>
            port === 80
              ? Promise.resolve()
              : Promise.reject(new TaskAccessError("not-found", "no")),
          connect: () => Promise.resolve().then(accept),
        }),
      };
    },
  });
  const { id } = await engine.swarm.control.createService({ spec: serviceSpec() });
  await addTasks(engine.swarm.store, taskDraft("web1", id));
  client = createClient({ socketPath: engine.socketPath });
});

afterEach(() => {
  client.close();
  return engine.close();
});

const open = async (): Promise<Duplex> => (await client.forwardPort("web.1", 80)).connect();

test.each([
  ["web.2", 80, 404, "no running task has the name web.2"],
  ["web.1", 81, 404, "no"],
  ["web.1", 65_536, 400, 'invalid value for "port": 65536'],
])("%s with the port %d is refused before any connection", async (task, port, status, message) => {
  await expect(client.forwardPort(task, port)).rejects.toMatchObject({ status, message });
});

test("parallel connections keep their data apart, and the answer outlasts the input", async () => {
  const forward = await client.forwardPort("web.1", 80);
  const sent = [0, 1, 65_536, 65_537, 5_000_000, 3_000_000].map((size) => randomBytes(size));
  const received = await Promise.all(
    sent.map(async (data) => buffer((await forward.connect()).end(data))),
  );
  expect(received.map((data, at) => data.equals(sent[at]!))).not.toContain(false);
});

test("the input outlasts the answer, and the end of the session", async () => {
  const [mayRead, got] = [Promise.withResolvers<undefined>(), Promise.withResolvers<string>()];
  accept = () => ({
    output: Readable.from([]),
    send: (input) => mayRead.promise.then(() => got.resolve(text(input))),
  });
  const socket = connect(engine.socketPath);
  const forward = await createClient({ connect: () => socket }).forwardPort("web.1", 80);
  const stream = await forward.connect();
  forward.close();
  await once(stream.resume(), "end");
  stream.end("late");
  await once(socket, "close");
  mayRead.resolve(undefined);
  expect(await got.promise).toBe("late");
});

test("a stalled reader stops its task, but no other connection", async () => {
  const forward = await client.forwardPort("web.1", 80);
  let sentFrames = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (; ; sentFrames += 1) yield await Promise.resolve(Buffer.alloc(65_536));
  }
  accept = () => ({ output: endless(), send: () => new Promise(() => undefined) });
  const stalled = await forward.connect();
  accept = echo;
  const other = (await forward.connect()).end(Buffer.alloc(20_000_000));
  expect(await buffer(other)).toHaveLength(20_000_000);
  expect(sentFrames).toBeLessThan(40);
  stalled.destroy();
});

test("a task that closes without reading gets its answer through, and fails the writer", async () => {
  accept = () => ({
    output: Readable.from([Buffer.alloc(500_000)]),
    send: () => Promise.resolve(),
  });
  const stream = await open();
  stream.write(Buffer.alloc(5_000_000));
  const failed = once(stream, "error");
  expect(await buffer(stream.iterator({ destroyOnReturn: false }))).toHaveLength(500_000);
  expect(await failed).toMatchObject([{ code: "interrupted" }]);
});

test("a lost manager, task or node is an error, not the end of the data", async () => {
  const output = new PassThrough();
  accept = () => ({ ...echo(), output });
  const ofTask = await open();
  output.destroy(new TaskAccessError("unavailable", "reset"));
  await expect(text(ofTask)).rejects.toMatchObject({ status: 503, message: "reset" });

  accept = echo;
  const ofNode = await open();
  nodeFailure = new TaskAccessError("unavailable", "down");
  await expect(text(ofNode)).rejects.toMatchObject({ status: 503, message: "down" });

  nodeFailure = undefined;
  const forward = await client.forwardPort("web.1", 80);
  const ofManager = expect(text(await forward.connect())).rejects;
  await Promise.all([ofManager.toMatchObject({ code: "interrupted" }), engine.api.close()]);
  await expect(forward.connect()).rejects.toMatchObject({ code: "interrupted" });
});

test("the connections of all sessions have one limit, and ended ones do not count", async () => {
  const forward = await client.forwardPort("web.1", 80);
  const [first, second] = await Promise.all(
    Array.from({ length: FORWARDED_CONNECTIONS_MAX }, () => forward.connect()),
  );
  await expect(open()).rejects.toMatchObject({ status: 429 });
  first!.destroy();
  await finished(second!.end().resume());
  for (let count = 0; count < 2; count++) await expect.poll(open).toBeDefined();
});

test.each([
  ["a frame that is too long", "02 00000001 00010001"],
  ["an id that was used", "00 00000001 00000000 00 00000001 00000000"],
  ["data without credit", `00 00000001 00000000 ${"02 00000001 00000001 ff".repeat(17)}`],
  ["an unknown kind", "00 00000001 00000000 09 00000001 00000000"],
  ["a reset that is no JSON", "00 00000001 00000000 04 00000001 00000001 ff"],
])("%s ends only its session", async (_what, hex) => {
  const other = await open();
  const socket = connect(engine.socketPath);
  socket.write(
    "POST /tasks/web.1/port-forward?port=80 HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n",
  );
  expect(String(await once(socket, "data"))).toContain("101");
  socket.write(Buffer.from(hex.replaceAll(" ", ""), "hex"));
  await once(socket.resume(), "close");
  expect(await text(other.end("alive"))).toBe("alive");
});
