import type { LogLine } from "@waggle/swarm-state";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { messageOf, NodeError } from "../../../src/base/errors.ts";
import type { LogRange } from "../../../src/protocols/logs/position.ts";
import { readResumed, type ResumedLogOptions } from "../../../src/protocols/logs/resume.ts";
import { systemClock } from "../../../src/system/clock.ts";

beforeEach(
  () => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date", "performance"] }),
);
afterEach(() => void vi.useRealTimers());

const START_MS = 100;
const line = (text: string, timestampMs: number): LogLine => ({
  stream: "stdout",
  timestampMs,
  text: Buffer.from(text),
});
const lost = new Error("connection lost");
const refusal = new NodeError("unavailable", "refused");

/** What a connection delivers before it ends, or the error of its dial. */
type Attempt = readonly (readonly LogLine[] | Error)[] | Error;

/** Reads a log whose task ends with the last attempt. Returns lines and notices in their order. */
async function read(
  attempts: readonly Attempt[],
  { newFor = 0, ...options }: Partial<ResumedLogOptions> & { readonly newFor?: number } = {},
) {
  const opened: LogRange[] = [];
  const seen: string[] = [];
  const log = readResumed({
    follow: true,
    waitsForNode: true,
    clock: { ...systemClock, now: () => START_MS, awake: () => Date.now() },
    signal: new AbortController().signal,
    onInterruption: (error) => seen.push(error === undefined ? "(back)" : `(${messageOf(error)})`),
    facts: () => ({
      nodeProblem: undefined,
      isNew: opened.length < newFor,
      hasEnded: opened.length === attempts.length,
      isWanted: true,
      isRemoved: false,
    }),
    async *open(range, { onConnected }) {
      const attempt = attempts[opened.push(range) - 1]!;
      if (attempt instanceof Error) throw attempt;
      onConnected();
      for (const part of attempt) {
        if (part instanceof Error) throw part;
        yield await Promise.resolve(part);
      }
    },
    ...options,
  });
  const collect = async (): Promise<void> => {
    for await (const lines of log) seen.push(...lines.map(({ text }) => text.toString()));
  };
  const done = collect().catch((error: unknown) => seen.push(`failed: ${messageOf(error)}`));
  await vi.runAllTimersAsync();
  await done;
  return { opened, seen };
}

it("continues after a lost connection and a restart, without lines that are known", async () => {
  const { opened, seen } = await read([
    [[line("a", 1), line("b", 2)], [line("c", 2)], lost],
    [refusal],
    [[line("b", 2), line("c", 2), line("d", 2)], [line("e", 3)]],
    [[line("e", 3)]],
  ]);
  expect(seen).toEqual(["a", "b", "c", "(refused)", "(back)", "d", "e"]);
  expect(opened.map(({ sinceMs }) => sinceMs)).toEqual([undefined, 2, 2, 3]);
});

it("reports a node once, however often its first dial fails", async () => {
  const { seen } = await read([lost, lost, lost, lost, lost, [[line("a", 1)]]]);
  expect(seen).toEqual(["(connection lost)", "(back)", "a"]);
});

it("reads the last lines of a task that ended while the connection was broken", async () => {
  const facts = { isNew: false, hasEnded: true, isWanted: false, isRemoved: false };
  const { seen } = await read([[[line("a", 1)], lost], [[line("a", 1), line("b", 2)]]], {
    facts: () => ({ ...facts, nodeProblem: undefined }),
  });
  expect(seen).toEqual(["a", "b"]);
});

it("keeps `since` when a connection breaks before the first line", async () => {
  const { opened } = await read([[lost], []], { sinceMs: 7 });
  expect(opened).toEqual([{ sinceMs: 7 }, { sinceMs: 7 }]);
});

it("with a tail of 0, continues at the time when reading began", async () => {
  const { opened } = await read([[lost], []], { tail: 0 });
  expect(opened).toEqual([{ tail: 0 }, { sinceMs: START_MS }]);
});

it("does not apply `tail` to the lines of an interruption", async () => {
  const [b, c] = [line("b", START_MS + 1), line("c", START_MS + 2)];
  const { opened, seen } = await read([lost, [[c]], [[b, c]]], { tail: 1 });
  expect(opened).toEqual([{ tail: 1 }, { tail: 1 }, { sinceMs: START_MS }]);
  expect(seen.slice(2)).toEqual(["b", "c"]);
});

it("repeats nothing if `tail` began among lines with the same time", async () => {
  const [a, b, c] = [line("a", 1), line("b", 1), line("c", 1)];
  expect((await read([[[b], lost], [[a, b, c]]], { tail: 1 })).seen).toEqual(["b", "c"]);
});

it("gives up a log that its node always refuses", async () => {
  expect((await read([[refusal], [refusal], [refusal], []])).seen).toEqual(["failed: refused"]);
});

it("waits for a task that its node does not know yet", async () => {
  const unknown = Array.from({ length: 5 }, () => [refusal]);
  expect((await read([...unknown, [[line("a", 1)]]], { newFor: 5 })).seen).toEqual(["a"]);
});

it.each([{ follow: false }, { waitsForNode: false }])(
  "with %j, dials three times",
  async (options) => {
    expect((await read([lost, lost, [[line("a", 1)]]], options)).seen.at(-1)).toBe("a");
    expect((await read([lost, lost, lost, []], options)).seen.at(-1)).toBe(
      "failed: connection lost",
    );
  },
);
