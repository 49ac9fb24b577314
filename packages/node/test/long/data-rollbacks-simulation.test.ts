// The point that a deployment takes first, and rollbacks that bring it back.
import { expect, test, vi } from "vitest";
import type { DeployRequest } from "@waggle/swarm-manager";
import { Bookshop, DATA, type Edition, LOG, UPLOADS } from "../simulation/bookshop.ts";
import { serviceOf } from "../simulation/shop.ts";

const SECOND = { version: 2, migratesTo: "second" };

const namesOf = async (shop: Bookshop) => (await shop.history()).flatMap(({ name }) => name ?? []);

async function rollBack(shop: Bookshop, more: Partial<DeployRequest> = {}) {
  await shop.submit({ withData: true, ...more });
  return shop.untilDeployed();
}

async function plan({ run }: Bookshop, request: Omit<DeployRequest, "name">) {
  const planned = run.control.planStack({ name: "shop", ...request });
  // A refusal can come before anything waits for it.
  planned.catch(() => undefined);
  // Its code is loaded on demand. Virtual time must not pass meanwhile.
  await run.advance(100);
  await vi.dynamicImportSettled();
  return run.settle(planned);
}

test.each<[string, Edition, Edition]>([
  ["its job", { every: "1h" }, SECOND],
  ["a new image of the database", { every: "1h" }, { database: 2 }],
  ["its job, if `keep` comes with it", { every: "1h", keep: null }, SECOND],
  ["its job, if the standby comes with it", { every: null }, SECOND],
  ["its job, if it ends `keep`", { every: "1h" }, { ...SECOND, keep: null }],
])("a deployment takes a point before %s", async (_, first, second) => {
  const shop = await Bookshop.start(1, 2, first);
  shop.write("not copied");
  shop.onStart = () => shop.write("second");
  const spec = shop.spec({ every: "1h", ...second });
  expect((await plan(shop, { spec })).point).toEqual({
    name: "before-revision-2",
    volumes: [DATA, LOG],
  });
  expect((await shop.deploy({ every: "1h", ...second })).state).toBe("deployed");
  shop.onStart = () => undefined;
  await shop.run.advance(2_000);
  expect(await namesOf(shop)).toEqual(["before-revision-2"]);

  const { warnings } = await plan(shop, { withData: true });
  expect(warnings.filter((each) => each.includes("goes back to the point"))).toEqual([
    expect.stringMatching(`^Volume ${DATA} .* The same applies to ${LOG}.$`),
  ]);
  expect(await rollBack(shop)).toMatchObject({ state: "deployed", rollbackTo: 1 });
  expect([shop.programs(), shop.texts(), shop.asides()]).toEqual([
    ["api:1", "db:1"],
    ["not copied", "not copied"],
    ["second", "second"],
  ]);
});

test("no point is taken without `keep`, or if the user wants none", async () => {
  const shop = await Bookshop.start(1, 2);
  const deployments = [
    await shop.deploy({ version: 3, migratesTo: "third" }, { withoutPoint: true }),
    await shop.deploy({ version: 3, migratesTo: "third", keep: null }, { withoutPoint: true }),
    await shop.deploy({ version: 4, migratesTo: "fourth", keep: null }),
  ];
  expect(deployments.map(({ state, point }) => [state, point])).toEqual(
    deployments.map(() => ["deployed", undefined]),
  );
  expect(await namesOf(shop)).toEqual([]);
});

test("a deployment whose point is impossible fails, and changes nothing", async () => {
  const shop = await Bookshop.start(1, 2);
  shop.home.tasks.volumes.stores.pauseMs = 6_000;
  const { number, state, failure } = await shop.deploy({ ...SECOND, database: 2 });
  expect([number, state, shop.starts, shop.texts()]).toEqual([
    2,
    "failed",
    ["db:1", "api:1"],
    ["first", "first"],
  ]);
  expect(failure?.message).toMatch(/no service was changed.*pause.*--no-point/);
  await expect(rollBack(shop)).rejects.toThrow("revision 2 has changed no service and no data");
  expect((await shop.deploy(SECOND, { withoutPoint: true })).state).toBe("deployed");
});

test("an automatic rollback leaves the data, the next one brings them, and the job then runs again", async () => {
  const shop = await Bookshop.start(1, 2);
  const automatic = await shop.deploy({ ...SECOND, isApiBroken: true });
  expect([automatic.rollbackTo, automatic.data, shop.texts()]).toEqual([
    1,
    undefined,
    ["second", "second"],
  ]);
  expect(await rollBack(shop)).toMatchObject({ number: 4, state: "deployed", rollbackTo: 1 });
  expect([shop.programs(), shop.texts()]).toEqual([
    ["api:1", "db:1"],
    ["first", "first"],
  ]);
  await shop.deploy(SECOND);
  expect(shop.texts()).toEqual(["second", "second"]);
});

test("a rollback with data stops a running migration only with force", async () => {
  const shop = await Bookshop.start(1, 2);
  await shop.submit({ spec: shop.spec({ ...SECOND, migrationMs: 3_600_000 }) });
  await shop.run.timeUntil(() => shop.texts()[0] === "second");
  await shop.run.advance(2_000);
  const running = shop.programs();
  const refusal = /is running.*Nothing changed.*--force/;
  await expect(plan(shop, { withData: true })).rejects.toThrow(refusal);
  await expect(rollBack(shop)).rejects.toThrow(refusal);
  await shop.run.advance(10_000);
  expect([shop.deployment?.number, shop.programs(), shop.volume()?.move]).toEqual([
    2,
    running,
    undefined,
  ]);

  const { warnings } = await plan(shop, { withData: true, force: true });
  expect(warnings).toContainEqual(expect.stringMatching(/is running, and is stopped half way/));
  expect(await rollBack(shop, { force: true })).toMatchObject({ state: "deployed", rollbackTo: 1 });
  expect([shop.programs(), shop.texts()]).toEqual([
    ["api:1", "db:1"],
    ["first", "first"],
  ]);
});

test("a rollback with data is refused without a point, and while the node of the points is silent", async () => {
  const shop = await Bookshop.start(1, 2, { keep: null });
  const { run } = shop;
  await expect(rollBack(shop)).rejects.toThrow("no earlier good revision");
  await shop.deploy({ ...SECOND, keep: null });
  await shop.mark("second");
  await expect(rollBack(shop)).rejects.toThrow("no volume of stack shop has a point in time");
  await shop.deploy({ version: 3, migratesTo: "third" });
  await expect(rollBack(shop, { rollbackTo: 3 })).rejects.toThrow("Nothing changed");
  const { number } = shop.standby;
  run.kill(number);
  await expect(rollBack(shop)).rejects.toThrow(
    /cannot go back now. Nothing changed.* with --point/,
  );
  expect([shop.deployment?.number, shop.texts()]).toEqual([3, ["third", "third"]]);
});

test("the plan of a rollback with data names the tasks that it cannot stop", async () => {
  const shop = await Bookshop.start(1, 3);
  const lost = shop.run.swarm.hosts.findLast((host) => ![shop.home, shop.standby].includes(host))!;
  const first = shop.spec({});
  const billing = serviceOf("shop_billing", {}, { mode: { type: "global" } });
  await shop.submit({
    spec: { ...first, services: [...first.services, { ...billing, preStart: [] }] },
  });
  await shop.untilDeployed();
  const warning = new RegExp(`Node ${lost.name} is down.* cannot stop .*shop_billing`);
  expect(JSON.stringify((await plan(shop, { withData: true })).hazards)).not.toMatch(warning);

  shop.run.kill(lost.number);
  await shop.run.timeUntil(() => shop.view?.get("node", lost.nodeId!)?.status.state === "down");
  await shop.run.advance(60_000);
  expect((await plan(shop, { withData: true })).hazards).toContainEqual({
    code: "unreachable-writer",
    message: expect.stringMatching(warning) as string,
  });
});

test("a rollback whose point is damaged, or whose restore is cancelled, stops no service", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run } = shop;
  await shop.deploy(SECOND);
  const starts = [...shop.starts];
  await shop.submit({ withData: true });
  await run.settle(run.control.moveVolume({ name: DATA, nodeId: shop.home.nodeId! }));
  expect((await shop.untilDeployed()).failure?.message).toMatch(
    /cancelled. No service was changed/,
  );

  await shop.mark("later");
  const point = (await shop.history()).find(({ name }) => name !== undefined);
  shop.standby.tasks.volumes.stores.damage(shop.storeId, point?.id);
  expect((await rollBack(shop)).failure?.message).toMatch(/is damaged.*No service was changed/);
  expect([shop.starts, shop.programs(), shop.texts()]).toEqual([
    starts,
    ["api:2", "db:1"],
    ["later", "later"],
  ]);
});

test("a plan says what a revision takes from a standby", async () => {
  const shop = await Bookshop.start(1, 2);
  for (const [edition, warning] of [
    [{ keep: "1d" }, /points in time of volume shop_data that are older than 24 h are deleted/],
    [{ keep: null }, /shop_data gets no more points in time. The existing ones are kept for 7 d/],
  ] as const) {
    expect((await plan(shop, { spec: shop.spec(edition) })).warnings.join()).toMatch(warning);
  }
  expect((await plan(shop, { spec: shop.spec({ keep: "30d" }) })).warnings).toEqual([]);
  expect((await plan(shop, { spec: shop.spec({ every: null }) })).hazards).toContainEqual({
    code: "standby-ends",
    message: expect.stringMatching(
      /shop_data gets no more .* last one, on node host-\d, stays/,
    ) as string,
  });
});

test("a deployment without a job goes on if its point is impossible, and no later point gets its name", async () => {
  const shop = await Bookshop.start(1, 2);
  const { stores } = shop.home.tasks.volumes;
  stores.pauseMs = 6_000;
  expect(await shop.deploy({ version: 2 })).toMatchObject({ state: "deployed", skipsPoint: true });
  stores.pauseMs = 10;
  await shop.mark("second");
  expect(await namesOf(shop)).toEqual([]);
});

test("the points of two services show one instant, also after a failed attempt", async () => {
  const edition = { every: "1h", hasUploads: true };
  const shop = await Bookshop.start(1, 2, edition);
  const [rows, uploads] = [shop.home, shop.hostOf(shop.volume(UPLOADS)?.nodeId)];
  // Each changed byte takes time, so the database's copy ends long after the other.
  shop.write("x".repeat(40));
  shop.standby.tasks.volumes.stores.isFull = true;
  await shop.submit({ spec: shop.spec({ ...edition, ...SECOND }) });
  for (let order = 1; shop.deployment?.point?.isTaken !== true; order++) {
    if (shop.volume()?.standby?.problem) {
      for (const { tasks } of shop.run.swarm.hosts) tasks.volumes.stores.isFull = false;
    }
    const [left, right] = [rows.tasks.volumes, uploads.tasks.volumes];
    if (!left.stores.isPaused(DATA) && !right.stores.isPaused(UPLOADS)) {
      left.contents.set(DATA, String(order));
      right.contents.set(UPLOADS, String(order));
    }
    await shop.run.advance(200);
  }
  await shop.untilDeployed();
  expect((await plan(shop, { withData: true })).warnings.join()).not.toContain("apart");
  await rollBack(shop);
  expect(shop.texts()[0]).toMatch(/^\d+$/);
  expect(uploads.tasks.volumes.contents.get(UPLOADS)).toBe(shop.texts()[0]);
});

test("without a moment, the user chooses the points of two services", async () => {
  const shop = await Bookshop.start(1, 2, { hasUploads: true });
  await shop.run.advance(20_000);
  await shop.deploy({ ...SECOND, hasUploads: true }, { withoutPoint: true });
  const refusal = await rollBack(shop).then(() => "", String);
  expect(refusal).toMatch(/you must choose.*Nothing changed.*rollback shop 1 --with-data --point/);
  const points = Array.from(refusal.matchAll(/--point (\w+)/g), ([, id = ""]) => id);
  expect((await plan(shop, { withData: true, points })).warnings.join()).toContain("apart");
  await expect(rollBack(shop, { points: ["typo"] })).rejects.toThrow("has the point typo");
  await rollBack(shop, { points });
  expect(shop.texts()).toEqual(["first", "first"]);
});

test("code does not get data that lack its migration, even if it has run on them", async () => {
  const shop = await Bookshop.start(1, 2, { every: "1h" });
  await shop.deploy({ ...SECOND, every: "1h" });
  const early = (await shop.history()).find(({ name }) => name === "before-revision-2")!;
  expect(early.origin).toMatchObject({ revision: 1, isDeployed: true });
  await shop.restore({ point: early.id });
  await shop.deploy({ version: 3, migratesTo: "third", every: "1h" });
  await expect(rollBack(shop)).rejects.toThrow("revision 2 may lack its migration");
  await expect(rollBack(shop, { points: [early.id] })).rejects.toThrow("before the jobs");
  const aside = (await shop.history()).find(({ storeId }) => storeId === undefined)!;
  await rollBack(shop, { points: [aside.id] });
  expect(shop.texts()).toEqual(["second", "second"]);
});

test("the next rollback with data undoes one, unless a part of its data is gone", async () => {
  const shop = await Bookshop.start(1, 2, { every: "1h" });
  await shop.deploy({ ...SECOND, every: "1h" });
  shop.write("last");
  await rollBack(shop);
  const { data, rollbackTo } = await rollBack(shop);
  expect([rollbackTo, ...shop.texts()]).toEqual([2, "last", "last"]);
  shop.home.tasks.volumes.contents.delete(`${LOG}-before-restore-${data?.moveId.slice(0, 8)}`);
  await expect(rollBack(shop)).rejects.toThrow(`${LOG} no longer has before-restore-`);
});

test("a service that depends on the database only through a job waits for it", async () => {
  const shop = await Bookshop.start(1, 2);
  const after = (service: string, condition: "healthy" | "completed") => [
    { service, condition, isRequired: true, restarts: false },
  ];
  const { services, ...rest } = shop.spec({});
  const [db, api] = [services[0]!, services[1]!];
  const container = { ...db.spec.task.container, env: ["VERSION=1", "SIMULATED_START_MS=5000"] };
  const job = serviceOf("shop_job", { env: ["SIMULATED_RUN_MS=100"] });
  const mode = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 } as const;
  const task = {
    ...job.spec.task,
    restart: { ...job.spec.task.restart, condition: "none" as const },
  };
  const chain = [
    { ...db, spec: { ...db.spec, task: { ...db.spec.task, container } } },
    {
      ...job,
      spec: { ...job.spec, mode, task, update: undefined, rollback: undefined },
      dependsOn: after("shop_db", "healthy"),
      preStart: [],
    },
    { ...api, dependsOn: after("shop_job", "completed") },
  ];
  await shop.submit({ spec: { ...rest, services: chain } });
  await shop.untilDeployed();
  await shop.deploy(SECOND);
  await shop.submit({ withData: true });
  await shop.run.timeUntil(() => shop.programs().includes("api:1"));
  const states = [...shop.view!.tasksOfService(shop.view!.byName("service", "shop_db")!.id)];
  expect(states.map(({ status }) => status.state)).toContain("running");
});
