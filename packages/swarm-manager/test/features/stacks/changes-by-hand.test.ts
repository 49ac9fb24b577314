import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { describe, expect, test, vi } from "vitest";
import { DEPLOYMENTS_KEPT, UNUSED_FILE_AGE_MS } from "../../../src/features/stacks/limits.ts";
import { refused } from "../../support/control.ts";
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

  test("are deleted only after a takeover has happened, with its first revision", async () => {
    const run = await StagedStack.start();
    const { api, store } = run.swarm;
    for (const name of ["key", "spare"]) {
      await api.createSecret({ spec: { ...file(name, "one"), labels } });
    }
    await run.swarm.deploy({ ...service("web").spec, labels });
    const before = [...store.view().list("secret")];
    const update = store.update.bind(store);
    const dying = vi.spyOn(store, "update").mockImplementation((write) =>
      update((tx) => {
        const result = write(tx);
        if (tx.count("stack") > 0) throw new Error("the leader has died");
        return result;
      }),
    );
    const next = stack([service("web")], { secrets: [file("key", "one"), file("new", "two")] });
    await expect(run.submit(next)).rejects.toThrow("has died");
    dying.mockRestore();
    run.changeLeader();
    await run.pass(2 * UNUSED_FILE_AGE_MS);
    expect([...store.view().list("secret")]).toEqual(before);

    for (let at = 0; at <= DEPLOYMENTS_KEPT; at++) {
      await run.deploy(stack([service("web", `${at}`)]));
    }
    await run.pass(2 * UNUSED_FILE_AGE_MS);
    expect(run.names("secret")).toEqual([]);
  });

  test("show in the plan if they were changed, without values, and stay so", async () => {
    const run = await StagedStack.start();
    const spec = stack([service("web", "1", { container: { env: ["TOKEN=one"] } })]);
    await run.deploy(spec);
    const parts = { labels, ...replicas(2), container: { env: ["TOKEN=two"] } };
    await run.swarm.deploy(service("web", "1", parts).spec);
    await run.pass(20_000);
    expect(await run.plan(spec)).toEqual([
      "update service web; replicas 2 → 1; variable TOKEN gets another value; restarts 1",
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
