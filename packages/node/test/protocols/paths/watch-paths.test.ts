import { expect, test, vi } from "vitest";
import { silentLogger } from "../../../src/base/logger.ts";
import { watchPaths, type WatchPathsOptions } from "../../../src/protocols/paths/watch-paths.ts";
import { MemberIndex } from "../../../src/task-networks/member-index.ts";
import { UsedPaths } from "../../../src/task-networks/overlay/used-paths.ts";

test("a round that throws is logged, and does not end the watch", async () => {
  const stopped = new AbortController();
  const paths = new UsedPaths("n0", new MemberIndex());
  vi.spyOn(paths, "nodeIds").mockImplementationOnce(() => {
    throw new Error("broken");
  });
  const warn = vi.fn();
  const set = vi.fn(() => stopped.abort());
  const setTimer = (_: number, call: () => void) => {
    const timer = setImmediate(call);
    return () => clearImmediate(timer);
  };
  const options = {
    paths,
    ticks: { setTimer },
    logger: { ...silentLogger, warn },
    conditions: { set },
    platform: { hostNetwork: { pingGateway: vi.fn() }, random: { next: () => 0 } },
    network: { serve: vi.fn() },
    containerNetworks: { drivers: ["overlay"] },
  };
  await watchPaths(options as unknown as WatchPathsOptions, stopped.signal);
  expect(warn.mock.calls).toEqual([["could not check the overlay paths", { error: "broken" }]]);
  // Once for the second round, and once at the end.
  expect(set).toHaveBeenCalledTimes(2);
});
