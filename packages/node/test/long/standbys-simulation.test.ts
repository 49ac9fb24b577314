import { expect, test } from "vitest";
import { Database } from "../simulation/database.ts";

const problemOf = (db: Database): string => db.volume()?.standby?.problem?.message ?? "";

test("a copy is never older than asked, and costs one write", async () => {
  const db = await Database.start(1, 2, "10s");
  const { store } = db.run.swarm.leader!.manager!;
  await db.run.advance(10_000);
  const [{ index }, copies] = [store.view(), new Set<number | undefined>()];
  for (let second = 0; second < 70; second++) {
    await db.work(1_000);
    const status = await db.status();
    expect(status?.state).toBe("fresh");
    copies.add(status?.copy?.atMs);
  }
  expect(copies.size).toBeLessThan(12);
  expect(store.view().index - index).toBeLessThanOrEqual(copies.size);
  const { standby } = db.volume()!;
  // Each volume has its own identity.
  const copy = { ...standby?.copy, source: expect.anything() as unknown };
  expect(db.volume("log")?.standby).toEqual({ ...standby, copy });
});

test("a failover starts from the copy, and the lost node keeps its later data when it returns", async () => {
  const db = await Database.start(1, 2, "10s");
  const { run, home, standby } = db;
  const pins = [{ name: "data", sinceMs: db.volume()!.sinceMs }];
  run.cutOff(home.number);
  await db.until(() => problemOf(db).includes("is down"));
  expect(problemOf(db)).toContain("swarm-node volume failover data");
  await expect(run.settle(run.control.releaseVolume({ name: "data" }))).rejects.toThrow(
    "has a standby copy",
  );
  const { move } = await db.failOver();
  await run.timeUntil(() => db.writers.length === 2);
  expect(db.numberOn(standby)).toBeGreaterThanOrEqual(db.numberAt(move!.failover!.atMs - 200));
  const later = db.numberOn(home);
  expect(later).toBeGreaterThan(db.numberOn(standby));

  run.swarm.network.heal();
  await db.untilOn(standby);
  await db.untilCopied();
  await db.until(() => !db.volume()?.standby?.departures && !db.volume()?.standby?.obsolete);
  expect(home.tasks.volumes.hasLeft({ pins })).toBe(true);
  expect([db.numberOn(home), db.stores]).toEqual([later, [home.number]]);

  await db.failOver();
  await db.untilOn(home);
  const aside = [...home.tasks.volumes.contents].filter(([name]) =>
    name.includes("-before-failover-"),
  );
  expect(aside.map(([, content]) => content)).toEqual([later.toString(36), later.toString(36)]);
});

test("a vanished volume is not copied, and a failover replaces it", async () => {
  const db = await Database.start(1, 2, "10s");
  const { home, standby } = db;
  home.tasks.volumes.contents.delete("log");
  await db.run.timeUntil(() => problemOf(db) !== "");
  expect(problemOf(db)).toMatch(/no volume log\. To start from the standby copy/);
  await db.failOver();
  await db.run.timeUntil(() => db.writers[0] === standby);
  expect(db.numberOn(standby)).toBeGreaterThan(0);
});

test("a volume that was created again never replaces the copy, also not on another node or by a move", async () => {
  const db = await Database.start(1, 3, "10s");
  const { run, home, standby } = db;
  for (const name of ["data", "log"]) {
    home.tasks.volumes.contents.delete(name);
    home.tasks.volumes.contents.set(name, "0");
  }
  await run.timeUntil(() => problemOf(db) !== "");
  run.kill(standby.number);
  await run.advance(400_000);
  await run.start(standby.number);
  await run.advance(70_000);
  expect(db.standby).toBe(standby);
  expect(problemOf(db)).toMatch(/deleted and created again.* volume failover data/);
  await db.moveTo(standby);
  await run.timeUntil(() => db.volume()?.move === undefined);
  expect(db.volume()?.failure).toContain("deleted and created again");
  await db.failOver();
  await run.timeUntil(() => db.writers[0] === standby);
  expect(db.numberOn(standby)).toBeGreaterThan(0);
});

test("a failover is refused without a copy, without its node, and for a volume that it lacks", async () => {
  const db = await Database.start(1, 2);
  await expect(db.failOver()).rejects.toThrow("volume data has no standby copy. Nothing changed.");
  await db.update(db.spec("1h"));
  await db.untilCopied();
  db.standby.tasks.volumes.stores.isFull = true;
  await db.update(db.spec("1h", ["data", "log", "new"]));
  await db.until(() => db.volume("new")?.isCreated);
  await expect(db.failOver()).rejects.toThrow("also has new, which is not in the standby copy");
  db.run.kill(db.standby.number);
  await db.until(() => db.run.node(3).status.state === "down");
  await expect(db.failOver()).rejects.toThrow("is on node host-3, which is down");
  expect((await db.status())?.state).toBe("late");
});

test("a failover ends a move whose source is lost", async () => {
  const db = await Database.start(1, 3, "10s");
  const { run, home, standby } = db;
  await db.moveTo(run.host(7 - standby.number));
  home.crash("power");
  await db.until(() => run.node(home.number).status.state === "down");
  await db.failOver();
  await db.untilOn(standby);
});

test.each(["down", "drained", "removed", "full"])(
  "a standby node that is %s is replaced",
  async (fault) => {
    const db = await Database.start(1, 3, "10s");
    const { run, standby: old } = db;
    if (fault === "full") old.tasks.volumes.stores.isFull = true;
    else if (fault === "drained") await run.changeNode(old.number, { availability: "drain" });
    else run.kill(old.number);
    if (fault === "removed") {
      await run.settle(run.control.removeNode({ id: old.nodeId!, force: true }));
    }
    await db.until(() => db.standby !== old, 500);
    expect([db.standby.number, problemOf(db)]).toEqual([7 - old.number, ""]);
    if (fault === "down") await run.start(old.number);
    await db.until(() => db.volume()?.standby?.obsolete === undefined);
    expect(db.stores.includes(old.number)).toBe(fault === "removed");
  },
);

test("a pruned store is noticed within a minute, and filled again", async () => {
  const db = await Database.start(1, 2, "1d");
  db.standby.tasks.volumes.stores.copies.clear();
  expect(await db.run.timeUntil(() => db.volume()?.standby?.copy?.isLost === true)).toBeLessThan(
    61_000,
  );
  await expect(db.failOver()).rejects.toThrow("has no standby copy");
  await db.untilCopied();
  expect((await db.status())?.state).toBe("fresh");
});

test("a pause that is too long is a problem, and is tried less and less often", async () => {
  const db = await Database.start(1, 2, "2s");
  const { stores } = db.home.tasks.volumes;
  Object.assign(stores, { pauseMs: 6_000, pauses: 0 });
  await db.run.advance(120_000);
  expect(stores.pauses).toBe(3);
  expect(await db.status()).toMatchObject({
    state: "late",
    problem: expect.stringContaining("pause") as string,
  });
  const spec = db.spec("2s");
  await db.update({ ...spec, labels: { ...spec.labels, "waggle.standby.max-pause": "10s" } });
  expect(await db.run.timeUntil(() => problemOf(db) === "")).toBeLessThan(5_000);
});

test("a node that cannot copy is named", async () => {
  const db = await Database.start(1, 2);
  db.run.host(3).tasks.volumes.obstacle = "it does not run as root";
  await db.update(db.spec("5m"));
  await db.until(() => problemOf(db) !== "");
  expect((await db.status())?.state).toBe("missing");
  expect(problemOf(db)).toMatch(
    /^No other node .* Node host-3 cannot copy volumes: it does not run as root\.$/,
  );
  db.run.host(3).tasks.volumes.obstacle = undefined;
  await db.untilCopied();
});

test("after the label is removed, the copy stays for a week from when it is not the last one", async () => {
  const db = await Database.start(1, 2, "10s");
  const { run, home } = db;
  home.crash("power");
  await db.until(() => problemOf(db).includes("is down"));
  await db.update(db.spec());
  await run.advance(70_000);
  expect([(await db.status())?.state, db.stores]).toEqual(["kept", [3]]);
  await run.start(home.number);
  await run.timeUntil(() => db.volume()?.standby?.copy === undefined);
  const { updatedAtMs, standby } = db.volume()!;
  expect((standby!.earlier![0]!.untilMs - updatedAtMs) / 86_400_000).toBeCloseTo(7);
  await run.advance(70_000);
  expect(db.stores).toEqual([3]);
});

test("the copy outlives its service, until all its volumes are removed", async () => {
  const db = await Database.start(1, 2, "10s");
  const { run } = db;
  await run.settle(run.control.removeService({ id: run.tasks()[0]!.serviceId }));
  // Simulated nodes cannot be asked to delete a volume.
  db.home.tasks.volumes.contents.clear();
  await run.advance(70_000);
  for (const name of ["data", "log"]) {
    expect([(await db.status(name))?.state, db.stores]).toEqual(["kept", [3]]);
    await run.settle(run.control.removeVolume({ name }));
    await run.advance(2_000);
    expect(db.volume(name)).toBeUndefined();
  }
  expect(db.stores).toEqual([]);
});

test("a volume that leaves its service keeps its copy, and a service without tasks gets copies", async () => {
  const db = await Database.start(1, 2, "10s");
  const { run } = db;
  await db.update({ ...db.spec("10s", ["data"]), mode: { type: "replicated", replicas: 0 } });
  await run.advance(80_000);
  expect([(await db.status())?.state, (await db.status("log"))?.state]).toEqual(["fresh", "kept"]);
  expect(db.stores).toEqual([3, 3]);
});

test("tasks run and restart during the first copy of a move, and are away only for the rest", async () => {
  const db = await Database.start(1, 2);
  const { run, home } = db;
  const target = run.host(3);
  const content = "x".repeat(100);
  home.tasks.volumes.contents.set("data", content);
  await db.moveTo(target);
  const [first = ""] = home.tasks.running();
  home.tasks.kill(first);
  await run.timeUntil(() => db.writers.length > 0);
  expect([db.writers, db.volume()?.move?.isEarly]).toEqual([[home], true]);
  await run.timeUntil(() => db.writers.length === 0);
  home.tasks.volumes.contents.set("data", `${content}y`);
  // All bytes need 10 s.
  expect(await run.timeUntil(() => db.writers[0] === target)).toBeLessThan(3_000);
  expect(target.tasks.volumes.contents.get("data")).toBe(`${content}y`);
  await run.timeUntil(() => db.stores.length + target.tasks.volumes.staged.size === 0);
});

test("a move to the node of the standby uses its store, unless the pause is too long", async () => {
  const db = await Database.start(1, 2, "1h");
  for (const pauseMs of [10, 6_000]) {
    const { standby } = db;
    db.home.tasks.volumes.stores.pauseMs = pauseMs;
    await db.run.timeUntil(() => db.stores.length === 1);
    await db.moveTo(standby);
    await db.until(() => db.volume()?.move?.phase === "stopping", 20);
    expect(db.stores).toHaveLength(pauseMs === 10 ? 1 : 2);
    await db.untilOn(standby);
    await db.untilCopied();
  }
});

test("a move fails if a container that it does not stop runs with the volume", async () => {
  const db = await Database.start(1, 2);
  const spec = { ...db.spec(), name: "other", labels: { "waggle.pin-volumes": "false" } };
  const placement = { ...spec.task.placement, constraints: ["node.hostname==host-2"] };
  await db.run.settle(
    db.run.control.createService({ spec: { ...spec, task: { ...spec.task, placement } } }),
  );
  await db.run.timeUntil(() => db.home.tasks.running().length === 2);
  await db.moveTo(db.run.host(3));
  await db.run.timeUntil(() => db.volume()?.move === undefined);
  expect(db.volume()?.failure).toMatch(/^container other\.1\.\w+ on node host-2 uses volume data/);
  await db.run.timeUntil(() => db.stores.length === 0);
});

test("a move fails if its service has got another volume meanwhile", async () => {
  const db = await Database.start(1, 2);
  db.home.tasks.volumes.contents.set("data", "x".repeat(100));
  await db.moveTo(db.run.host(3));
  await db.update(db.spec(undefined, ["data", "log", "new"]));
  await db.run.timeUntil(() => db.volume()?.move === undefined);
  expect([db.volume()?.failure, db.home.number]).toEqual([
    expect.stringContaining("now also mounts new"),
    2,
  ]);
});
