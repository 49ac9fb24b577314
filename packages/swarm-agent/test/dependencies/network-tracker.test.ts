import { expect, test } from "vitest";
import type { NetworkUpdate } from "../../src/index.ts";
import { createNetworkTracker } from "../../src/dependencies/network-tracker.ts";
import type { NetworkTracker } from "../../src/dependencies/network-tracker.ts";
import { member, network } from "../support/dependencies.ts";
import { id } from "../support/tasks.ts";

const front = `network/${id("front")}`;

function setup(): { tracker: NetworkTracker; used: Set<string>; updates: string[] } {
  const used = new Set<string>();
  const updates: string[] = [];
  const onUpdate = ({ complete, changed, removed }: NetworkUpdate): void => {
    const signs = changed.map((item) => `+${item.kind}`);
    updates.push([complete ? "all:" : "", ...signs, ...removed.map((key) => `-${key}`)].join(" "));
  };
  const tracker = createNetworkTracker({ isInUse: (networkId) => used.has(networkId), onUpdate });
  tracker.apply({ complete: true, changed: [network("front"), member("a")], removed: [] });
  return { tracker, used, updates };
}

test("changes are passed on, a complete set also when it is empty", () => {
  const { tracker, updates } = setup();
  tracker.apply({ complete: false, changed: [member("b")], removed: [`member/${id("a")}`] });
  tracker.apply({ complete: false, changed: [], removed: [] });
  tracker.apply({ complete: false, changed: [], removed: [front] });
  tracker.apply({ complete: true, changed: [], removed: [] });
  expect(updates).toEqual([
    "all: +network +member",
    ` +member -member/${id("a")}`,
    ` -${front}`,
    "all:",
  ]);
});

test("a network stays until its last task is gone from the node", () => {
  const { tracker, used, updates } = setup();
  used.add(id("front"));
  tracker.apply({ complete: false, changed: [], removed: [front, `member/${id("a")}`] });
  tracker.taskEnded();
  tracker.apply({ complete: true, changed: [], removed: [] });
  expect(updates.slice(1)).toEqual([` -member/${id("a")}`, "all: +network"]);
  used.clear();
  tracker.taskEnded();
  tracker.taskEnded();
  expect(updates.slice(3)).toEqual([` -${front}`]);
});

test("a network that is assigned again is not removed with its last task", () => {
  const { tracker, used, updates } = setup();
  used.add(id("front"));
  tracker.apply({ complete: false, changed: [], removed: [front] });
  tracker.apply({ complete: false, changed: [network("front")], removed: [] });
  used.clear();
  tracker.taskEnded();
  expect(updates.slice(1)).toEqual([" +network"]);
});
