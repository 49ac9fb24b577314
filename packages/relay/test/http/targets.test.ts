import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { expect, test } from "vitest";
import { refusing, serve, target } from "../support.ts";
import {
  ask,
  askOn,
  mirror,
  openProxy,
  openSession,
  PLAIN,
  saying,
  serveH2c,
  serveHttp,
  signal,
} from "./support.ts";

const OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

test("gives requests to the targets in turn, over kept connections", async () => {
  const counting = (name: string) =>
    serveHttp(({ socket }, response) => response.end(`${name} ${socket.remotePort}`));
  const proxy = await openProxy([PLAIN], await counting("a"), await counting("b"));
  const bodies: string[] = [];
  while (bodies.length < 4) bodies.push((await ask(proxy, "plain")).body);
  expect(bodies.map((body) => body[0])).toEqual(["a", "b", "a", "b"]);
  expect(bodies.slice(2)).toEqual(bodies.slice(0, 2));
});

test("takes the next target if one refuses, also for a request with a body", async () => {
  const proxy = await openProxy([PLAIN], await refusing(), await mirror());
  const { body } = await ask(proxy, "plain", { method: "POST", body: "text" });
  expect(JSON.parse(body)).toMatchObject({ body: "text" });
  proxy.apply({ targets: { remove: ["t1"] } });
  expect(await ask(proxy, "plain")).toMatchObject({ status: 502 });
});

test.for([
  ["GET", undefined, 200, 3],
  ["POST", undefined, 502, 2],
  ["PUT", "text", 502, 2],
] as const)(
  "if a kept connection closes without an answer, %s with the body %s gets %i",
  async ([method, body, status, sent]) => {
    let requests = 0;
    const server = await serve((socket) => {
      socket.on("data", (data: Buffer) => {
        if (String(data).includes("HTTP/1.1") && ++requests === 2) socket.destroy();
        else if (requests !== 2) socket.write(OK);
      });
    });
    const proxy = await openProxy([PLAIN], server);
    await ask(proxy, "plain");
    expect(await ask(proxy, "plain", { method, ...(body && { body }) })).toMatchObject({ status });
    expect(requests).toBe(sent);
  },
);

test("a target that leaves its pool finishes its requests, and its kept connections close", async () => {
  const [held, hold] = signal<ServerResponse>();
  const sockets = new Set<Socket>();
  const old = await serveHttp(({ url, socket }, response) => {
    sockets.add(socket);
    if (url === "/slow") hold(response);
    else response.end("old");
  });
  const proxy = await openProxy([PLAIN], old);
  const slow = ask(proxy, "plain", { path: "/slow" });
  const response = await held;
  await ask(proxy, "plain");
  const closed = Promise.all(Array.from(sockets, (socket) => once(socket, "close")));
  proxy.apply({
    targets: { put: [target("t0", old, { ready: false }), target("new", await saying("new"))] },
  });
  expect(await ask(proxy, "plain")).toMatchObject({ body: "new" });
  response.end("late");
  expect(await slow).toMatchObject({ body: "late" });
  expect(await closed).toHaveLength(2);
});

test("an h2c target that leaves its pool finishes its requests, and its connection closes", async () => {
  const [held, hold] = signal<{ end: () => void; closed: Promise<unknown> }>();
  const old = await serveH2c((stream) =>
    hold({ end: () => stream.end("late"), closed: once(stream.session!, "close") }),
  );
  const proxy = await openProxy([{ ...PLAIN, protocol: "h2c" }], old);
  const slow = ask(proxy, "plain");
  const { end, closed } = await held;
  proxy.apply({ targets: { remove: ["t0"] } });
  end();
  expect(await slow).toMatchObject({ body: "late" });
  await closed;
});

test("answers 502 if an h2c target resets its connections during requests", async () => {
  const server = await serve((socket) => socket.once("data", () => socket.resetAndDestroy()));
  const session = await openSession(await openProxy([{ ...PLAIN, protocol: "h2c" }], server));
  const statuses = new Set<number>();
  const post = async (): Promise<void> => {
    for (let count = 0; count < 5; count++) {
      statuses.add((await askOn(session, { method: "POST", body: "x".repeat(30_000) })).status);
    }
  };
  await Promise.all(Array.from({ length: 4 }, post));
  expect(statuses).toEqual(new Set([502]));
});

test("does not use the connections of a target's former address", async () => {
  const proxy = await openProxy([PLAIN], await saying("old"));
  await ask(proxy, "plain");
  proxy.apply({ targets: { put: [target("t0", await saying("new"))] } });
  expect(await ask(proxy, "plain")).toMatchObject({ body: "new" });
});
