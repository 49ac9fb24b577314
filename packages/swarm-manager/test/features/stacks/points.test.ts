import { STANDBY_EVERY_LABEL, STANDBY_KEEP_LABEL, volumeNamed } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { contentTooNew } from "../../../src/api/content-too-new.ts";
import { readGroup } from "../../../src/features/volumes/standby/group.ts";
import { idOf } from "../../support/samples.ts";
import { app, named, StagedData } from "./staged-data.ts";
import { stack } from "./staged-stack.ts";

const labels = {
  "waggle.pin-volumes": "true",
  [STANDBY_EVERY_LABEL]: "5m",
  [STANDBY_KEEP_LABEL]: "7d",
};
const shop = (image: string) => stack([app("db", "1", [named("rows")], { labels, image })]);

test("managers with the state version 13 store nothing about points, and refuse what needs them", async () => {
  const data = await StagedData.start({ stateVersion: 13 });
  const { staged } = data;
  const { store } = staged.swarm;
  await staged.deploy(shop("app:1"));
  const view = store.view();
  expect(readGroup(view, [volumeNamed(view, "rows")!]).settings).toEqual({
    everyMs: 300_000,
    maxPauseMs: 5_000,
  });
  const { keepsPoints, point } = await data.plan(shop("app:2"));
  expect([keepsPoints, point]).toEqual([false, undefined]);
  await staged.deploy(shop("app:2"));
  expect(await staged.deploy(shop("app:3"), { withoutPoint: true })).toEqual([
    "1 deployed",
    "2 deployed",
    "3 deployed",
  ]);
  await expect(staged.submit(undefined, { withData: true })).rejects.toThrow(/every manager/);
  const restore = { name: "rows", point: "now", into: "other" };
  const failover = { name: "rows", storeId: idOf("store") };
  expect([
    contentTooNew(view, "restoreVolume", restore)?.stateVersion,
    contentTooNew(view, "deployStack", { name: "shop", withData: true })?.stateVersion,
    contentTooNew(view, "failoverVolume", failover)?.stateVersion,
    contentTooNew(view, "failoverVolume", { name: "rows" })?.stateVersion,
  ]).toEqual([14, 14, 14, undefined]);
});

test("a deployment that waits for its point continues when it is repeated without one", async () => {
  const { staged } = await StagedData.start();
  await staged.deploy(shop("app:1"));
  await staged.submit(shop("app:2"));
  await staged.pass(2_000);
  expect(staged.latest).toMatchObject({ state: "deploying", point: { volumes: ["rows"] } });
  expect(await staged.deploy(shop("app:2"), { withoutPoint: true })).toEqual([
    "1 deployed",
    "2 deployed",
  ]);
});
