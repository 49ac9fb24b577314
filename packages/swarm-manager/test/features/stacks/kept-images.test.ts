import type { Mount, TaskStatus } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { StagedData } from "./staged-data.ts";
import { after, file, ROLLED_BACK, service, stack, using } from "./staged-stack.ts";

const volume = (source: string): Mount => ({
  type: "volume",
  source,
  target: "/data",
  readOnly: false,
});

const database = (version: string, mounts = [volume("rows")]) =>
  service("db", version, { container: { image: `db:${version}`, mounts } });

const website = (version: string) => service("web", version, { container: { image: "web" } });

const app = (db: string, web: string, mounts?: Mount[]) =>
  stack([database(db, mounts), { ...website(web), ...after("db", "healthy") }]);

/** Its database converts the files, and then fails on each lower version. */
async function start(first = app("15", "1"), status: Partial<TaskStatus> = {}) {
  const data = await StagedData.start();
  await data.put("/srv/rows", { a: 1 });
  const run = data.staged;
  const { behaviour } = run.swarm;
  const db = { format: 0, holds: "", breaks: "" };
  run.swarm.behaviour = (task) => {
    const version = task.spec.container.command[1] ?? "";
    if (task.service.name !== "db" || !/^\d+$/.test(version)) return behaviour(task);
    if (Number(version) < db.format || version === db.breaks) return { state: "failed" };
    db.format = Number(version);
    const state = version === db.holds ? "starting" : "running";
    return task.status.state === state ? undefined : { ...status, state };
  };
  await run.deploy(first);
  run.created.length = 0;
  return { run, db };
}

describe("the automatic rollback", () => {
  test("leaves a database the image on which it ran well, and says so", async () => {
    const { run } = await start();
    expect(await run.deploy(app("16", "crash"))).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["db:16", "web:1"]);
    expect(run.created.filter((name) => name.startsWith("db"))).toEqual(["db:16"]);
    const { findings } = await run.swarm.api.explainStack("shop");
    expect(findings.map(({ text }) => text).join()).toContain(
      "db stays on the image db:16 of revision 2, because it ran well on it",
    );
    expect((await run.plan(app("16", "2"))).join()).not.toContain("db");
    expect((await run.hazards(app("15", "2"))).join()).toContain("db has data, and would go back");
    expect((await run.deploy(app("16", "missing"))).at(-1)).toBe("5 deployed as 3");
    expect(run.running()).toEqual(["db:16", "web:1"]);
  });

  test.each([
    ["a path of the host", [{ ...volume("/srv/rows"), type: "bind" as const }], {}],
    ["a volume of the image", [], { volumes: [{ name: "a".repeat(64), target: "/data" }] }],
  ])("counts %s as data", async (_kind, mounts, status) => {
    const { run } = await start(app("15", "1", mounts), status);
    expect(await run.deploy(app("16", "crash", mounts))).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["db:16", "web:1"]);
  });

  test.each([
    ["no data", [], []],
    ["a new volume", [volume("rows")], [volume("rows16")]],
  ])("restores a service with %s", async (_kind, before, next) => {
    const run = (await StagedData.start()).staged;
    await run.deploy(app("15", "1", before));
    expect(await run.deploy(app("16", "crash", next))).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["db:15", "web:1"]);
  });

  test("keeps the secrets of the database in its revision", async () => {
    const { run } = await start();
    const db = { ...database("16"), secrets: using("key") };
    await run.deploy(stack([db, website("missing")], { secrets: [file("key", "1")] }));
    const revision = run.swarm.store.view().get("revision", run.latest!.revisionId);
    expect(revision?.spec.secrets).toEqual(run.names("secret"));
  });

  async function startRollbackWhileConverting() {
    const { run, db } = await start();
    db.holds = "16";
    await run.submit(stack([database("16"), website("missing")]));
    await run.pass(10_000);
    await run.pass(10_000);
    expect(run.latest?.keptImages).toMatchObject([{ service: "db", reason: "starting" }]);
    run.changeLeader();
    return { run, db };
  }

  test("waits for a database that still starts", async () => {
    const { run, db } = await startRollbackWhileConverting();
    db.holds = "";
    expect(await run.finish()).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["db:16", "web:1"]);
  });

  test("never tries the old image if that database then fails, and says how to decide", async () => {
    const { run, db } = await startRollbackWhileConverting();
    db.breaks = "16";
    expect(await run.finish()).toEqual(["1 deployed", "2 failed", "3 failed as 1"]);
    expect(run.created).not.toContain("db:15");
    const { message } = (await run.failure())!;
    expect(message).toContain("`swarm-node stack rollback shop 1 --accept older-image`");
    expect(message).not.toContain("--with-data");
  });

  test("returns a failed database to the image of a deployment that was replaced", async () => {
    const { run } = await start();
    await run.submit(app("16", "slow"));
    await run.pass(10_000);
    expect((await run.deploy(app("missing", "2"), { force: true })).at(-1)).toBe("4 deployed as 1");
    expect(run.running()).toEqual(["db:16", "web:1"]);
  });
});

describe("a rollback by a user", () => {
  test("warns of the older image, and returns to the newer one if that does not run", async () => {
    const { run } = await start();
    await run.deploy(app("16", "2"));
    expect((await run.hazards()).join()).toContain(
      "db has data, and would go back from the image db:16 to the image db:15 of revision 1.",
    );
    expect((await run.deploy(undefined, { accept: ["older-image"] })).slice(2)).toEqual([
      "3 failed as 1",
      "4 deployed as 1",
    ]);
    expect(run.running()).toEqual(["db:16", "web:1"]);
  });

  test("ends on the newer image if neither runs", async () => {
    const { run, db } = await start();
    await run.submit(app("16", "slow"));
    await run.pass(10_000);
    db.breaks = "16";
    expect((await run.deploy(undefined, { accept: ["older-image"] })).slice(2)).toEqual([
      "3 failed as 1",
      "4 failed as 1",
    ]);
    expect(run.service("db")?.spec.task.container.image).toBe("db:16");
  });
});

test("a partial rollback names the variables that stay, and those that go back", async () => {
  const withPassword = (db: string, web: string, password: string) =>
    stack([
      service("db", db, {
        container: {
          image: `db:${db}`,
          mounts: [volume("rows")],
          env: ["TZ=UTC", `PASSWORD=${password}`],
        },
      }),
      service("web", web, {
        container: { image: "web", env: ["TZ=UTC", `URL=db:${password}`] },
        ...after("db", "healthy"),
      }),
    ]);
  const { run } = await start(withPassword("15", "1", "old"));
  await run.deploy(withPassword("16", "crash", "new"));
  expect(run.latest?.keptImages?.[0]?.message.split(". ").slice(1)).toEqual([
    "These stay as in revision 2 too: variable PASSWORD",
    "They may differ from those that went back: variable URL of web",
  ]);
});
