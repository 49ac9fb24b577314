import { expect, onTestFinished, test, vi } from "vitest";
import { Conversation } from "../../src/driver/conversation.ts";
import type { Dialect } from "../../src/driver/conversation.ts";
import { PROGRAM_TIMEOUT_MS } from "../../src/limits.ts";
import { createHostSystem } from "../../src/system.ts";

const shell: Dialect = {
  program: "sh",
  args: [],
  end: (line) => ({ text: `echo end ${line}`, seen: new RegExp(`^end ${line}\n`, "m") }),
};

test("one process answers all lines, in their order", async () => {
  const conversation = new Conversation(createHostSystem(), shell);
  const answers = await Promise.all([
    conversation.say(["echo $$"]),
    conversation.say(["echo wrong >&2", "echo $$"]),
  ]);
  const [pid = ""] = answers[0].output.split("\n");
  expect(answers).toEqual([
    { output: `${pid}\n`, firstLine: 1 },
    { output: `wrong\n${pid}\n`, firstLine: 3 },
  ]);
  await conversation.close();
});

test("a program that ends is reported with its last words, and started again", async () => {
  const conversation = new Conversation(createHostSystem(), shell);
  await expect(conversation.say(["echo no more", "exit"])).rejects.toThrow("sh ended: no more");
  expect(await conversation.say(["echo again"])).toEqual({ output: "again\n", firstLine: 1 });
  await conversation.close();
});

test("a program that hangs is reported, and started again", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const conversation = new Conversation(createHostSystem(), shell);
  const answer = conversation.say(["kill -STOP $$"]).catch(String);
  await vi.advanceTimersByTimeAsync(PROGRAM_TIMEOUT_MS);
  expect(await answer).toContain("did not answer for 60 s");
  expect(await conversation.say(["echo again"])).toEqual({ output: "again\n", firstLine: 1 });
  await conversation.close();
});

test("a program that does not exist is reported", async () => {
  const missing = { ...shell, program: "no-such-program" };
  const conversation = new Conversation(createHostSystem(), missing);
  await expect(conversation.say(["echo"])).rejects.toThrow("no-such-program ended: ");
});
