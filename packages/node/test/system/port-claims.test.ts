import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { LOCAL_PORT_MAX, LOCAL_PORT_MIN } from "../../src/task-networks/limits.ts";
import { LockedPorts } from "../../src/system/port-claims.ts";

function createClaims(first?: number): LockedPorts {
  const claims = new LockedPorts(first);
  onTestFinished(() => claims.close());
  return claims;
}

test("nodes that try the same ports at once get different ones, also at the end of the range", async () => {
  const nodes = Array.from({ length: 5 }, () => createClaims(LOCAL_PORT_MAX - 9));
  const ports = await Promise.all([...nodes, ...nodes].map((node) => node.claimFree()));
  expect(new Set(ports).size).toBe(10);
  expect(ports.filter((port) => port < LOCAL_PORT_MIN || port > LOCAL_PORT_MAX)).toEqual([]);
});

test.each([
  ["TCP", (port: number) => createServer().listen(port, "127.0.0.1")],
  ["UDP", (port: number) => createSocket("udp4").bind(port, "127.0.0.1")],
])("a port that a program uses for %s is skipped", async (_, listen) => {
  const claims = createClaims();
  const port = await claims.claimFree();
  const program = listen(port);
  onTestFinished(() => void program.close());
  await once(program, "listening");
  claims.release(port);
  expect(await createClaims(port).claimFree()).not.toBe(port);
});

test("a released port is not used again at once", async () => {
  const claims = createClaims();
  const port = await claims.claimFree();
  claims.release(port);
  expect(await claims.claimFree()).not.toBe(port);
});

test("closing ends a search", async () => {
  const claims = createClaims();
  const claimed = claims.claimFree();
  claims.close();
  await expect(claimed).rejects.toThrow("the node is stopping");
});
