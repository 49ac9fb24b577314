import { STACK_LABEL } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { refused } from "../support/control.ts";
import {
  file,
  network,
  replicas,
  ROLLED_BACK,
  service,
  shop,
  stack,
  StagedStack,
  using,
} from "./staged-stack.ts";

describe("objects that others have made", () => {
  const labels = { [STACK_LABEL]: "shop" };

  test("are taken over with the stack's label, and return if that fails", async () => {
    const run = await StagedStack.start();
    const { id } = await run.swarm.api.createSecret({ spec: { ...file("key", "one"), labels } });
    const secrets = using("key").map((reference) => ({ ...reference, id }));
    await run.swarm.deploy({ ...service("web").spec, labels });
    const db = service("db", "1", { labels });
    const task = { ...db.spec.task, container: { ...db.spec.task.container, secrets } };
    await run.swarm.deploy({ ...db.spec, task });
    run.created.length = 0;
    const next = stack([service("db", "1", { secrets: using("key") }), service("web", "missing")], {
      secrets: [file("key", "one")],
    });
    expect(await run.deploy(next)).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["db:1", "web:1"]);
    expect(run.created).not.toContain("db:1");
  });

  test("show in the plan if they were changed, without values, and stay so", async () => {
    const run = await StagedStack.start();
    const spec = stack([service("web", "1", { container: { env: ["TOKEN=one"] } })]);
    await run.deploy(spec);
    const parts = { labels, ...replicas(2), container: { env: ["TOKEN=two"] } };
    await run.swarm.deploy(service("web", "1", parts).spec);
    await run.pass(20_000);
    expect(await run.plan(spec)).toEqual([
      "update service web; replicas 2 → 1; variable TOKEN; restarts 1",
    ]);
    expect(await run.deploy(spec)).toEqual(["1 deployed", "2 deployed"]);
  });

  test("are not created again after their removal during a deployment", async () => {
    const run = await StagedStack.start();
    await run.deploy(shop("1"));
    await run.submit(shop("2", "slow"));
    await run.pass(1_000);
    for (const name of run.names("service")) {
      await run.swarm.api.removeService({ id: run.service(name)!.id });
      await run.pass(500);
    }
    const view = run.swarm.store.view();
    expect((["stack", "revision", "service"] as const).map((kind) => view.count(kind))).toEqual([
      0, 0, 0,
    ]);
  });

  test("keep what they use when the stack is removed", async () => {
    const run = await StagedStack.start();
    await run.deploy(
      stack([service("web")], { networks: [network("back")], configs: [file("c", "x")] }),
    );
    const networks = [
      { networkId: run.swarm.store.view().byName("network", "back")!.id, aliases: [] },
    ];
    const { spec } = service("other");
    const id = await run.swarm.deploy({ ...spec, task: { ...spec.task, networks } });
    expect(await refused(run.swarm.api.removeStack({ name: "shop" }))).toMatch(
      /use: network back\./,
    );
    expect([run.names("service"), run.names("config")]).toEqual([["other"], []]);
    await run.swarm.api.removeService({ id });
    await run.swarm.api.removeStack({ name: "shop" });
    expect(await refused(run.swarm.api.removeStack({ name: "shop" }))).toBe(
      "not-found: stack shop not found",
    );
  });
});
