import { expect, test } from "vitest";
import { UserMessages } from "../../../src/core/dissemination/user-messages.ts";
import { userMessagesMax } from "../../../src/limits.ts";

const own = { isPassedOn: false };
const passedOn = { isPassedOn: true };

/** The first byte of each message that is sent next. */
function take(messages: UserMessages, roomBytes: number): (number | undefined)[] {
  const parts: Uint8Array[] = [];
  messages.take(parts, roomBytes, 4);
  // Behind the type.
  return parts.map((part) => part[1]);
}

test("forwarded messages are sent after the node's own, and dropped first", () => {
  const messages = new UserMessages(() => undefined);
  const put = (tag: number, options: typeof own): void =>
    messages.put(new Uint8Array(10).fill(tag), options);
  put(1, passedOn);
  for (let n = 0; n < userMessagesMax; n += 1) put(2, own);
  expect(messages.size).toBe(userMessagesMax);
  put(3, passedOn);
  expect(messages.size).toBe(userMessagesMax);
  const all = take(messages, Infinity);
  for (let turn = 0; turn < 100; turn += 1) all.push(...take(messages, Infinity));
  expect(new Set(all)).toEqual(new Set([2]));
  expect(all).toHaveLength(4 * userMessagesMax);
  put(3, passedOn);
  put(2, own);
  expect(take(messages, 26)).toEqual([2, 3]);
});
