import { routeChecksOf } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { startAlertedSwarm } from "../alerts/alerted-swarm.ts";
import { ROLLED_BACK, service, stack, StagedStack } from "../stacks/staged-stack.ts";
import { routeLabels, routed, serving } from "./support.ts";

test("a wrong check that is added alone is tried, and rolled back", async () => {
  const run = await StagedStack.start();
  for (const name of ["a", "b", "c"]) await run.swarm.connect(name, serving());
  const web = (keys = {}) => stack([service("web", "1", { labels: routeLabels(keys) })]);
  const { behaviour } = run.swarm;
  const failing = {
    state: "starting",
    reason: "unhealthy-start",
    message: "failing /typo",
  } as const;
  run.swarm.behaviour = (task) => {
    if (routeChecksOf(task.service).length === 0 || task.desiredState !== "running") {
      return behaviour(task);
    }
    return task.status.message === failing.message ? undefined : failing;
  };
  await run.deploy(web());
  await run.submit(web({ check: "/typo" }));
  expect(await run.finish()).toEqual(ROLLED_BACK);
  expect((await run.failure())?.message).toContain("is failing /typo");
});

test("a failing route is a problem and an alert of its service, until it recovers", async () => {
  const { swarm, wait, posted } = await startAlertedSwarm(["a"]);
  await swarm.connect("a", serving());
  await swarm.deploy(routed("web", { tls: "false" }));
  await wait(5);
  const failingRoutes = [{ host: "shop.example.com", path: "/", status: 500 }];
  await swarm.connect("a", serving({ failingRoutes }));
  expect(await swarm.explain("service")).toMatch(/problem route-failing: .*shop.example.com.* 500/);
  await wait(100);
  expect(posted()).toEqual(["+service web"]);
  await swarm.connect("a", serving());
  await wait(100);
  expect(posted()).toEqual(["+service web", "-service web"]);
});
