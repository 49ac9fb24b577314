import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { lockDataDirectory } from "../../../../packages/node/src/system/data-directory/lock.ts";
import { awaitStartingNode } from "../../src/cli/context.ts";

let directory: string;
let server: Server | undefined;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "waggle-start-"));
});
afterEach(async () => {
  server?.close();
  server = undefined;
  await rm(directory, { recursive: true, force: true });
});

const STEP_MS = 100;

/**
 * Waits as a client command would that started `ageMs` ago. Each look at the clock advances it by
 * one step, and calls `onTime` with the time waited. Resolves to the printed text.
 */
async function wait(ageMs: number, onTime?: (waitedMs: number) => void): Promise<string> {
  let waitedMs = -STEP_MS;
  const now = (): number => {
    waitedMs += STEP_MS;
    onTime?.(waitedMs);
    return ageMs + waitedMs;
  };
  let printed = "";
  const io = { err: (text: string) => (printed += text), signal: new AbortController().signal };
  await awaitStartingNode(join(directory, "docker.sock"), directory, io, now);
  return printed;
}

const serve = (): void => {
  server = createServer((socket) => socket.destroy()).listen(join(directory, "docker.sock"));
};

it("returns at once if a node serves the socket", async () => {
  serve();
  expect(await wait(0)).toBe("");
});

const serveAfter = (delayMs: number) => (waitedMs: number) => {
  if (waitedMs === delayMs) serve();
};

it("waits for a starting node, and prints a message after one second", async () => {
  const unlock = await lockDataDirectory(directory);
  expect(await wait(0, serveAfter(1_200))).toMatch(
    /^waiting for the node at .*docker\.sock to start\n$/,
  );
  expect(server?.listening).toBe(true);
  await unlock();
});

it("waits a short time for a node that was started together with the command", async () => {
  await wait(100, serveAfter(800));
  expect(server?.listening).toBe(true);
});

it("returns soon if no node is starting", async () => {
  const onTime = vi.fn();
  expect(await wait(100, onTime)).toBe("");
  expect(onTime).toHaveBeenLastCalledWith(1_200);
});
