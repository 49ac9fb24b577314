import { expect, test } from "vitest";
import { NETWORK_CHANGES_KEPT_MAX, NETWORK_CHANGES_KEPT_MIN } from "../../src/dispatcher/limits.ts";
import { NetworkDirectory } from "../../src/dispatcher/networks/network-directory.ts";
import { NetworkFeed } from "../../src/dispatcher/networks/network-feed.ts";
import { NodeNetworks } from "../../src/dispatcher/networks/node-networks.ts";
import { FeedItem } from "../../src/dispatcher/networks/feed-item.ts";
import { openStore } from "../support/open-store.ts";
import { idOf } from "../support/samples.ts";

test("a node that is too far behind gets a complete set; one that reads in time does not", () => {
  const store = openStore();
  const directory = new NetworkDirectory(() => store.view());
  const follower = { networkChanged: () => undefined };
  const [slow, quick] = [0, 1].map(() => new NodeNetworks(directory, follower));
  const networkIds = new Set([idOf("front")]);
  for (const node of [slow!, quick!]) node.restart(networkIds);
  const feed = directory.follow(idOf("front"), follower);
  for (let at = 0; at <= NETWORK_CHANGES_KEPT_MAX; at++) {
    feed.change({ key: `member/${idOf("a")}`, isOnlyState: false }, undefined);
    if (at % 1_000 === 0) expect(quick!.catchUp()).toBe(true);
  }
  expect([slow!.catchUp(), quick!.catchUp()]).toEqual([false, true]);
  slow!.restart(networkIds);
  expect(slow!.catchUp()).toBe(true);
});

test("a small network keeps few changes, and a large one keeps those of all its items", () => {
  const [small, large] = [new NetworkFeed("small"), new NetworkFeed("large")];
  const changeOf = (at: number) => ({ key: `member/${at}`, isOnlyState: false });
  for (let at = 0; at <= NETWORK_CHANGES_KEPT_MIN; at++) small.change(changeOf(at), undefined);
  expect(small.changesSince(0)).toBeUndefined();
  const member = new FeedItem({
    kind: "member",
    ...{ id: "a", nodeId: "n", host: "10.0.0.1", serviceId: "s" },
    ...{ addresses: [], names: [], ready: true },
  });
  for (const participant of [member, undefined]) {
    for (let at = 0; at < 5_000; at++) large.change(changeOf(at), participant);
  }
  expect(large.changesSince(0)).toHaveLength(10_000);
});
