import { once } from "node:events";
import { createServer } from "node:net";
import type { Caller } from "@waggle/swarm-state";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EngineApiError } from "../../src/index.ts";
import { call, type Engine, openEngine } from "../support/engine.ts";

let engine: Engine;
let caller: Caller | undefined;
const server = createServer({ allowHalfOpen: true }, (connection) =>
  engine.api.serveConnection(connection, () => {
    if (caller === undefined) throw new EngineApiError(401, "the user was removed");
    return caller;
  }),
);

beforeAll(async () => {
  engine = await openEngine();
  await once(server.listen(`${engine.socketPath}.users`), "listening");
});

afterAll(async () => {
  server.close();
  await engine.close();
});

const get = (path: string, headers = {}) =>
  call(`${engine.socketPath}.users`, { method: "GET", path, headers });

test("a connection is served for its user, upgrades too", async () => {
  caller = { name: "rita", role: "read", stacks: [] };
  expect((await get("/nodes")).status).toBe(200);
  expect((await get("/swarm/unlockkey")).json).toEqual({
    message:
      "user rita has the role read, and may not use GET /swarm/unlockkey. Nothing changed. An administrator can do this",
  });
  const upgrade = { Connection: "Upgrade", Upgrade: "tcp" };
  expect((await get("/swarm/unlockkey", upgrade)).status).toBe(403);
  caller = { ...caller, role: "admin" };
  expect((await get("/swarm/unlockkey")).status).toBe(200);
});

test("the error of a failed authentication is the answer", async () => {
  caller = undefined;
  expect(await get("/_ping")).toMatchObject({ status: 401 });
});
