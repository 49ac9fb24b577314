import { dirname } from "node:path";
import { expect, test } from "vitest";
import type { Mount } from "@waggle/swarm-state";
import { replaceSocket } from "../../../src/docker/socket/socket-mounts.ts";
import { createFakeEngine } from "../../support/fake-engine.ts";

test("a mount of the socket's folder gets the replacement on top", async () => {
  const engine = await createFakeEngine();
  const source = dirname(engine.socketPath);
  const replace = (...mounts: Mount[]) =>
    replaceSocket(mounts, [], () => Promise.resolve("/api"), [source]);
  const folder: Mount = { type: "bind", source: `${source}/`, target: "/host", readOnly: true };
  const socket = { ...folder, source: "/api", target: "/host/docker.sock" };
  expect(await replace(folder)).toEqual([folder, socket]);
  expect(await replace(folder, { ...socket, source: engine.socketPath })).toEqual([folder, socket]);

  const shared = { ...folder, bind: { propagation: "rshared" } };
  expect(await replace(shared)).toEqual([shared]);
  await engine.stop();
  expect(await replace(folder)).toEqual([folder]);
});
