import { expect, test } from "vitest";
import { messagesRememberedMax } from "../../../src/serf/core/limits.ts";
import { RecentMessages } from "../../../src/serf/core/recent-messages.ts";

const recent = () => new RecentMessages<string>((a, b) => a === b);

test("a repeated message counts once; another message with the same time also counts", () => {
  const events = recent();
  expect([events.add(3, "a"), events.add(3, "a"), events.add(3, "b")]).toEqual([true, false, true]);
  expect(events.add(4, "a")).toBe(true);
  expect(events.entries).toEqual([
    [3, ["a", "b"]],
    [4, ["a"]],
  ]);
});

test("a message that is 512 ticks behind the clock is too old", () => {
  const events = recent();
  events.add(1000, "new");
  expect(events.clock.time).toBe(1001);
  expect(events.add(488, "old")).toBe(false);
  expect(events.add(489, "just")).toBe(true);
  events.add(1001, "newer");
  expect(events.entries.map(([time]) => time)).toEqual([1000, 1001]);
});

test("beyond the limit, the oldest are forgotten, and not accepted as new", () => {
  const events = recent();
  events.add(1, "first");
  for (let n = 0; n < messagesRememberedMax; n += 1) events.add(2, `${n}`);
  expect(events.add(1, "first")).toBe(false);
  expect(events.add(2, "0")).toBe(false);
  events.add(3, "last");
  expect(events.add(2, "0")).toBe(false);
  expect(events.entries).toEqual([[3, ["last"]]]);
});
