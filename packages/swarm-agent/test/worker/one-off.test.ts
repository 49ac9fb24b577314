import { PassThrough, Readable } from "node:stream";
import type { CommandStreams, ExecOutput, StreamPosition } from "@waggle/swarm-state";
import { expect, onTestFinished, test } from "vitest";
import type { Executor } from "../../src/executor.ts";
import { ONE_OFF_KEPT_BYTES } from "../../src/limits.ts";
import { OneOffSession } from "../../src/worker/one-off.ts";
import { settle } from "../support/clock.ts";
import { testTask } from "../support/tasks.ts";

/** A session whose command prints what the test writes to `output`. */
function setup() {
  const session = new OneOffSession(testTask());
  const output = new PassThrough({ objectMode: true });
  const command = { input: "", hasInputEnded: false, mayStart: false };
  const attach: Executor["attach"] = (_task, { input }) => {
    Readable.from(input)
      .on("data", (data: Buffer) => (command.input += data.toString()))
      .on("end", () => (command.hasInputEnded = true))
      .on("error", () => undefined);
    return Promise.resolve({ output, resize: () => Promise.resolve() });
  };
  const { signal } = new AbortController();
  void session
    .untilAttached({ attach } as Executor, { signal })
    .then(() => (command.mayStart = true));
  onTestFinished(() => session.close());
  const connect = (position?: StreamPosition) => {
    const input = new PassThrough();
    return { input, ...session.attach({ position, input, signal }) };
  };
  const print = (data: string | Buffer) =>
    output.write({ stream: "stdout", data: Buffer.from(data) } satisfies ExecOutput);
  return { session, command, output, connect, print };
}

async function textOf({ output }: CommandStreams): Promise<string> {
  let text = "";
  for await (const { data } of output) text += Buffer.from(data).toString();
  return text;
}

test("only the first connection of a client lets the command start", async () => {
  const { command, connect } = setup();
  expect(() => connect({ inputBytes: 0, outputBytes: 0 })).toThrow("was restarted");
  await settle();
  expect(command.mayStart).toBe(false);
  connect();
  await settle();
  expect(command.mayStart).toBe(true);
});

test("a second connection continues both streams at the same byte", async () => {
  const { command, connect, output, print } = setup();
  const first = connect();
  const replaced = textOf(first).catch(String);
  first.input.write("ab");
  print("one two");
  await settle();
  first.input.destroy(new Error("lost"));
  await settle();
  expect(command).toMatchObject({ input: "ab", hasInputEnded: false });
  expect(() => connect({ inputBytes: 3, outputBytes: 4 })).toThrow("a part of the input was lost");
  const second = connect({ inputBytes: 2, outputBytes: 4 });
  second.input.end("c");
  print(" three");
  output.end();
  expect(await textOf(second)).toBe("two three");
  expect(await replaced).toBe("TaskAccessError: another client has attached");
  await settle();
  expect(command).toMatchObject({ input: "abc", hasInputEnded: true });
});

test("a client that is further behind than the kept output is refused", async () => {
  const { connect, output, print } = setup();
  for (const size of [1, ONE_OFF_KEPT_BYTES, 1]) print(Buffer.alloc(size));
  output.end();
  await textOf(connect());
  expect(() => connect({ inputBytes: 0, outputBytes: 0 })).toThrow("a part of the output was lost");
});

test("the output of a removed command is read to its end, and its input stays open", async () => {
  const { session, command, connect, output, print } = setup();
  connect();
  for (const line of ["a", "b", "c"]) print(line);
  await settle();
  expect(output.readableLength).toBe(3);
  session.abandon();
  await settle();
  expect([output.readableLength, command.hasInputEnded]).toEqual([0, false]);
});
