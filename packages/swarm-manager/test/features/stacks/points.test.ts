import { STANDBY_EVERY_LABEL, STANDBY_KEEP_LABEL } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { app, named, StagedData } from "./staged-data.ts";
import { stack } from "./staged-stack.ts";

const labels = {
  "waggle.pin-volumes": "true",
  [STANDBY_EVERY_LABEL]: "5m",
  [STANDBY_KEEP_LABEL]: "7d",
};
const shop = (image: string) => stack([app("db", "1", [named("rows")], { labels, image })]);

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
