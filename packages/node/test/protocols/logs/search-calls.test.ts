import type { LogFinding, Node, NodeLogs } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Clock } from "../../../src/base/clock.ts";
import { LOG_SEARCH_SILENCE_MS } from "../../../src/protocols/limits.ts";
import { connectLogs, serveLogSearch } from "../../../src/protocols/logs/search-calls.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { createMemoryPair } from "../../support/memory-pair.ts";

const node = { id: "n", description: { address: "127.0.0.1:1" } } as Node;
const clock: Clock = {
  ...systemClock,
  setTimer: (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
};

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] }));
afterEach(() => void vi.useRealTimers());

async function search(dial: () => Promise<Connection>): Promise<LogFinding[]> {
  const found: LogFinding[] = [];
  const read = async (): Promise<void> => {
    const { signal } = new AbortController();
    for await (const each of connectLogs({ dial, clock }, node).search({}, signal)) {
      found.push(each);
    }
  };
  const reading = read();
  await Promise.allSettled([reading, vi.advanceTimersByTimeAsync(3 * LOG_SEARCH_SILENCE_MS)]);
  return reading.then(() => found);
}

test("a long search is not taken for silence, and a line may be longer than a frame", async () => {
  const lines = [{ stream: "stderr", timestampMs: 1, text: Buffer.alloc(60_000, "x") } as const];
  const finding = { origin: { taskId: "t", serviceId: "s", service: "web" }, lines };
  const logs: NodeLogs = {
    async *search() {
      await sleep(clock, 2 * LOG_SEARCH_SILENCE_MS);
      yield* [{ backlog: 1 }, finding, { problem: "why" }];
    },
    prune: () => Promise.resolve(0),
  };
  const { near: client, far: server } = await createMemoryPair();
  void serveLogSearch(server, logs, clock);
  expect(await search(() => Promise.resolve(client))).toMatchObject([
    { backlog: 1 },
    finding,
    { problem: "why" },
  ]);
});

test("a node that freezes during a search is given up", async () => {
  const { near: client } = await createMemoryPair();
  await expect(search(() => Promise.resolve(client))).rejects.toThrow("it does not answer");
});

test("a node that refuses the connection does not answer", async () => {
  const refused = Object.assign(new Error("ECONNREFUSED"), { code: "refused" });
  await expect(search(() => Promise.reject(refused))).rejects.toThrow("it does not answer");
});
