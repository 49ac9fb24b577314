import { expect, onTestFinished, test, vi } from "vitest";
import { Coprocess } from "../../src/driver/coprocess.ts";
import type { CoprocessProtocol } from "../../src/driver/coprocess.ts";
import { PROGRAM_TIMEOUT_MS } from "../../src/limits.ts";
import { createHostSystem } from "../../src/system.ts";

const shell: CoprocessProtocol = {
  program: "sh",
  args: [],
  end: (line) => ({ text: `echo end ${line}`, seen: new RegExp(`^end ${line}\n`, "m") }),
};

test("one process answers all lines, in their order", async () => {
  const conversation = new Coprocess(createHostSystem(), shell);
  const answers = await Promise.all([
    conversation.send(["echo $$"]),
    conversation.send(["echo wrong >&2", "echo $$"]),
  ]);
  const [pid = ""] = answers[0].output.split("\n");
  expect(answers).toEqual([
    { output: `${pid}\n`, firstLine: 1 },
    { output: `wrong\n${pid}\n`, firstLine: 3 },
  ]);
  await conversation.close();
});

test("a program that ends is reported with its last words, and started again", async () => {
  const conversation = new Coprocess(createHostSystem(), shell);
  await expect(conversation.send(["echo no more", "exit"])).rejects.toThrow("sh ended: no more");
  expect(await conversation.send(["echo again"])).toEqual({ output: "again\n", firstLine: 1 });
  await conversation.close();
});

test("a program that hangs is reported, and started again", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const conversation = new Coprocess(createHostSystem(), shell);
  const answer = conversation.send(["kill -STOP $$"]).catch(String);
  await vi.advanceTimersByTimeAsync(PROGRAM_TIMEOUT_MS);
  expect(await answer).toContain("did not answer for 60 s");
  expect(await conversation.send(["echo again"])).toEqual({ output: "again\n", firstLine: 1 });
  await conversation.close();
});

test("a program that does not exist is reported", async () => {
  const missing = { ...shell, program: "no-such-program" };
  const conversation = new Coprocess(createHostSystem(), missing);
  await expect(conversation.send(["echo"])).rejects.toThrow("no-such-program ended: ");
});
