import type { LogLine } from "@waggle/swarm-state";
import { expect, it } from "vitest";
import { followResumed } from "../../../src/protocols/logs/resume.ts";
import { systemClock } from "../../../src/system/clock.ts";

const line = (text: string, timestampMs: number): LogLine => ({
  stream: "stdout",
  timestampMs,
  text: Buffer.from(text),
});

type Part = readonly LogLine[] | Error;

/** Follows a log that ends or fails after each of `logs`, and returns its lines. */
async function follow(logs: readonly (readonly Part[] | Error)[], newFor = 0) {
  const opened: (number | undefined)[] = [];
  const texts: string[] = [];
  async function* read(parts: readonly Part[]): AsyncGenerator<readonly LogLine[]> {
    for (const part of parts) {
      if (part instanceof Error) throw part;
      yield await Promise.resolve(part);
    }
  }
  const { signal } = new AbortController();
  const hasEnded = (): boolean => opened.length === logs.length;
  const isNew = (): boolean => opened.length < newFor;
  const open = (sinceMs?: number): ReturnType<typeof read> => {
    const log = logs[opened.length]!;
    opened.push(sinceMs);
    if (log instanceof Error) throw log;
    return read(log);
  };
  try {
    for await (const lines of followResumed({
      clock: systemClock,
      open,
      isNew,
      hasEnded,
      signal,
      delayMs: 0,
    })) {
      texts.push(...lines.map(({ text }) => Buffer.from(text).toString()));
    }
    return { opened, texts, error: undefined };
  } catch (error) {
    return { opened, texts, error };
  }
}

it("continues after a lost connection and a restart, without lines that are known", async () => {
  const { opened, texts, error } = await follow([
    [[line("a", 1), line("b", 2)], [line("c", 2)], new Error("connection lost")],
    [new Error("the agent is not started")],
    [[line("b", 2), line("c", 2), line("d", 2)], [line("e", 3)]],
    [[line("e", 3)]],
  ]);
  expect(texts).toEqual(["a", "b", "c", "d", "e"]);
  expect(opened).toEqual([undefined, 2, 2, 3]);
  expect(error).toBeUndefined();
});

it("throws if the log cannot be read at all", async () => {
  const { error, opened } = await follow([[new Error("no way")], []]);
  expect(error).toMatchObject({ message: "no way" });
  expect(opened).toHaveLength(1);
});

it("waits for a task that its node does not know yet", async () => {
  const unknown = [new Error("unknown task")];
  expect(await follow([unknown, unknown, [[line("a", 1)]]], 2)).toMatchObject({
    texts: ["a"],
    error: undefined,
  });
  const { error } = await follow([unknown, [new Error("no way")], []], 1);
  expect(error).toMatchObject({ message: "no way" });
});

it("throws if the node is down", async () => {
  const { error, texts } = await follow([[[line("a", 1)]], new Error("node is down")]);
  expect(texts).toEqual(["a"]);
  expect(error).toMatchObject({ message: "node is down" });
});
