import { Readable } from "node:stream";
import type { MissingLogsJson } from "@waggle/client";
import { expect, test } from "vitest";
import { type LogOptions, printLogEntries } from "../../../src/cli/commands/log-output.ts";
import { createProgressPrinter } from "../../../src/deploy/progress.ts";
import type { CliIo } from "../../../src/io/cli-io.ts";

function setup(terminals = { out: true, err: true }) {
  const printed = { out: "", err: "" };
  const io: CliIo = {
    out: (text) => (printed.out += text),
    err: (text) => (printed.err += text),
    env: {},
    signal: new AbortController().signal,
    terminals,
  };
  /** Prints each text as a log line on both streams. */
  const log = async (texts: string[], options: Partial<LogOptions> = {}) => {
    const lines = texts.flatMap((text) =>
      ["stdout", "stderr"].map((stream) => ({ text, stream, node: "n1" })),
    );
    const defaults = { format: "table", follow: false, timestamps: false, raw: true } as const;
    await printLogEntries(Readable.from(lines), { ...defaults, ...options }, io);
    return printed;
  };
  return { io, printed, log };
}

test.each([
  ["text and tabs", "größe\t✓", "größe\t✓"],
  ["colours", "\x1b[1;38:5:9mred\x1b[0m", "\x1b[1;38:5:9mred\x1b[0m"],
  ["a colour without a reset", "\x1b[31mred", "\x1b[31mred\x1b[0m"],
  ["cursor movements", "a\x1b[2J\x1b[1;1H\x1b[?25lb", "ab"],
  ["a keyboard mode that ends like a colour", "a\x1b[>4;2mb", "ab"],
  ["OSC", "a\x1b]0;title\x07b\x1b]8;;url\x1b\\c", "abc"],
  ["DCS", "a\x1bP$qm\x1b\\b", "ab"],
  ["C1 controls", "a\x9b2J\x9d0;title\x9c\x85b", "ab"],
  ["short sequences", "a\x1bc\x1b(0b", "ab"],
  ["nested sequences", "\x1b\x1b[2J[2J", "[2J"],
  ["control characters", "1%\r2%\b\x07\x0e\x7f\r", "1% 2%"],
])("filters %s for a terminal, and leaves a piped stream unchanged", async (_name, text, safe) => {
  const [raw, filtered] = [`${text}\n`, `${safe}\n`];
  expect(await setup({ out: true, err: false }).log([text])).toEqual({ out: filtered, err: raw });
  expect(await setup({ out: false, err: true }).log([text])).toEqual({ out: raw, err: filtered });
});

test.each(["\x1b[2J", "\x1b]0;title\x07", "\x1bP$qm\x1b\\"])(
  "%j has no effect wherever it is split",
  async (text) => {
    for (let at = 1; at < text.length; at++) {
      const { out } = await setup().log([text.slice(0, at), text.slice(at)]);
      expect(out).toMatch(/^[ -~\n]*$/);
    }
  },
);

test("--no-color removes colours", async () => {
  expect((await setup().log(["\x1b[31mred"], { color: false })).out).toBe("red\n");
});

test("JSON in a terminal escapes C1 controls", async () => {
  expect((await setup().log(["\x9b2J"], { format: "json" })).out).toContain('"\\u009b2J"');
});

test.each([
  [true, "\x1b[31mred\x1b[0m"],
  [false, " [2J [31mred"],
])("a deployment quotes the log of a failed task (terminal: %s)", (err, quoted) => {
  const { io, printed } = setup({ out: false, err });
  const lines = ["\x1b[2J\x1b[31mred"];
  createProgressPrinter("shop", io)({ type: "task-output", lines, problem: undefined });
  expect(printed.err).toBe(`Its last lines:\n  | ${quoted}\n`);
});

test("an interruption fails the command only while it lasts", async () => {
  const began = {
    node: "h2",
    missing: "tasks",
    reason: "no route",
    interruption: "began",
  } as const;
  const { io, printed } = setup();
  const print = (...entries: MissingLogsJson[]) =>
    printLogEntries(
      Readable.from(entries),
      { follow: true, timestamps: false, format: "table" },
      io,
    );
  await print(began, { ...began, interruption: "ended" });
  expect(printed).toEqual({
    out: "",
    err: "Logs on node h2 cannot be read: no route. Trying again.\nLogs on node h2 are back.\n",
  });
  await expect(print(began)).rejects.toThrow("logs on h2 are missing");
});
