import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import { CONNECTIONS_MAX } from "../../src/limits.ts";
import { type Engine, linesOf, openEngine } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { idOf } from "../support/swarm.ts";

let engine: Engine;
let sockets: Socket[];

beforeEach(async () => {
  engine = await openEngine();
  sockets = [];
});

afterEach(async () => {
  for (const socket of sockets) socket.destroy();
  await engine.close();
});

async function open(): Promise<Socket> {
  const socket = connect(engine.socketPath);
  socket.on("error", () => undefined).resume();
  sockets.push(socket);
  await once(socket, "connect");
  return socket;
}

test("a connection has no time limit between two requests", async () => {
  const { headers } = await engine.call("GET", "/_ping", { headers: { Connection: "keep-alive" } });
  expect(headers.connection).toBe("keep-alive");
  expect(headers["keep-alive"]).toBeUndefined();
});

test("idle connections do not block other clients", async () => {
  for (let count = 0; count < CONNECTIONS_MAX; count++) await open();
  const closed: number[] = [];
  for (const [at, socket] of sockets.entries()) socket.once("close", () => closed.push(at));
  expect((await engine.call("GET", "/_ping")).text).toBe("OK");
  await expect.poll(() => closed).toEqual([0]);
});

test("clients that never send their body do not block other clients", async () => {
  const head = "POST /services/create HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n";
  for (let count = 0; count < CONNECTIONS_MAX; count++) {
    const socket = await open();
    socket.write(`${head}Content-Length: 100\r\nExpect: 100-continue\r\n\r\n{`);
    // The server answers `100 Continue`, so it has read the head.
    await once(socket, "data");
  }
  expect((await engine.call("GET", "/_ping")).text).toBe("OK");
});

test("requests in progress are not interrupted; beyond the limit, a client gets 503", async () => {
  const service = await engine.swarm.control.createService({ spec: serviceSpec() });
  await addTasks(engine.swarm.store, taskDraft("t", service.id));
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  engine.readLogs = async function* () {
    await released;
    yield* linesOf([]);
  };
  const head = `GET /tasks/${idOf("t")}/logs?stdout=1 HTTP/1.1\r\nHost: x\r\n\r\n`;
  for (let count = 0; count < CONNECTIONS_MAX; count++) {
    const socket = await open();
    socket.write(head);
    await once(socket, "data");
  }
  const refused = await engine.call("GET", "/_ping");
  expect(refused.status).toBe(503);
  expect(refused.text).toContain("try again later");
  expect(sockets.some((socket) => socket.destroyed)).toBe(false);
  release();
  await expect.poll(async () => (await engine.call("GET", "/_ping")).status).toBe(200);
});
