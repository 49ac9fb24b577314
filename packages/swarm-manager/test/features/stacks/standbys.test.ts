import { volumeNamed, type VolumeStandby } from "@waggle/swarm-state";
import { STANDBY_EVERY_LABEL } from "@waggle/swarm-state/internal";
import { beforeEach, expect, test } from "vitest";
import type { StagedSwarm } from "../../explain/staged-swarm.ts";
import { idOf } from "../../support/samples.ts";
import { app, bound, named, on, StagedData } from "./staged-data.ts";
import { stack } from "./staged-stack.ts";

let data: StagedData;
let swarm: StagedSwarm;

const asking = (every: string) => ({
  labels: { "waggle.pin-volumes": "true", [STANDBY_EVERY_LABEL]: every },
});
const mounts = [named("rows"), { ...named("log"), target: "/log" }];
const db = (more = {}) => app("db", "1", mounts, { ...on("b"), ...more });

beforeEach(async () => {
  data = await StagedData.start();
  ({ swarm } = data.staged);
});

/** Deploys `db` on node b, and stores what the leader would after a copy to node c. */
async function withCopy(ageMs: number, more: VolumeStandby = {}): Promise<void> {
  await data.staged.deploy(stack([db(asking("5m"))]));
  const atMs = swarm.clock.now() - ageMs;
  const costs = { pauseMs: 300, tookMs: 2_000, sentBytes: 1, bytes: 2 ** 20, comparedAtMs: atMs };
  const copy = { nodeId: idOf("c"), storeId: idOf("store"), atMs, ...costs };
  const standby = { settings: { everyMs: 300_000, maxPauseMs: 5_000 }, copy, ...more };
  await swarm.store.update((tx) => {
    for (const name of ["rows", "log"]) tx.update({ ...volumeNamed(tx, name)!, standby });
  });
}

async function stackFindings() {
  return (await swarm.api.explainStack("shop")).findings.filter(({ cause }) => cause === "standby");
}

test("a plan names all volumes that are copied together", async () => {
  const plan = await data.plan(
    stack([
      app("cache", "1", [named("cache")]),
      app("db", "1", mounts, asking("1h")),
      app("web", "1", [named("rows")], asking("1m")),
    ]),
  );
  expect(Object.fromEntries(plan.data!.map((each) => [each.name, each.standbyEveryMs]))).toEqual({
    rows: 60_000,
    log: 60_000,
  });
  expect(plan).toMatchObject({ warnings: [] });
});

test.each([
  [
    [{ ...bound("/srv/dumps"), target: "/dumps" }],
    {},
    "while dump has data in the path /srv/dumps",
  ],
  [[], on("b"), "until a second node meets the placement constraints"],
])("a plan warns if a user of a volume prevents the copy: %#", async (paths, more, reason) => {
  await data.put("/srv/dumps", { b: 1 });
  const dump = app("dump", "1", [named("log"), ...paths], more);
  const plan = await data.plan(stack([app("db", "1", mounts, asking("1h")), dump]));
  expect(plan.data?.flatMap(({ standbyEveryMs }) => standbyEveryMs ?? [])).toEqual([]);
  expect(plan.warnings).toContainEqual(
    expect.stringContaining(`db gets no standby copy ${reason}`),
  );
});

test("adding and removing a standby restarts no task", async () => {
  await data.staged.deploy(stack([db()]));
  for (const next of [db(asking("5m")), db()]) {
    expect((await data.plan(stack([next]))).changes).toMatchObject([{ restarts: 0 }]);
    await data.staged.deploy(stack([next]));
  }
  expect(swarm.tasks("db")).toHaveLength(1);
});

test("the service, the stack, both nodes and their drains show a copy once", async () => {
  await withCopy(180_000);
  const text = /The volumes (?:rows, log|log, rows) have a standby copy on node c \(3 min old\)/g;
  for (const [kind, name] of [
    ["service", "db"],
    ["node", "b"],
    ["node", "c"],
  ] as const) {
    const explanation = await swarm.explain(kind, name);
    expect(explanation.match(text)).toHaveLength(1);
    expect(explanation).not.toContain("problem");
  }
  expect(await stackFindings()).toMatchObject([{ severity: "info" }]);
  for (const { id: nodeId, spec } of [swarm.node("b"), swarm.node("c")]) {
    const drained = { ...spec, availability: "drain" } as const;
    const { notes } = await swarm.api.previewChange({ type: "update-node", nodeId, spec: drained });
    expect(notes).toEqual([expect.stringMatching(text)]);
  }
});

test.each([
  [600_000, {}, "a late standby copy on node c (10 min old)", "ask for copies less often"],
  [0, { problem: { message: "Free the disk.", sinceMs: 0 } }, "a standby copy", "Free the disk."],
  [0, { copy: undefined, problem: { message: "Add a node.", sinceMs: 0 } }, "no standby", "Add a"],
])("a copy of the age %d with %o is a problem with advice", async (ageMs, more, text, advice) => {
  await withCopy(ageMs, more);
  const [finding, ...others] = await stackFindings();
  expect([finding?.severity, others]).toEqual(["problem", []]);
  expect(finding?.text).toContain(text);
  expect(finding?.advice[0]).toContain(advice);
});

test("a label without a volume is a problem", async () => {
  await data.staged.deploy(stack([app("db", "1", [], asking("5m"))]));
  expect(await swarm.explain("service", "db")).toContain("problem standby: db asks for a standby");
});

test("the first advice for a lost node is one failover of all volumes", async () => {
  await withCopy(600_000);
  await data.kill("b");
  const failover =
    "> Start from the standby copy of log, rows on node c (10 min old), and lose later writes: `swarm-node volume failover log`.";
  const adviceOf = (text: string) => text.split("\n").filter((line) => line.startsWith(">"));
  const explanation = await swarm.explain("service", "db");
  expect(adviceOf(explanation)[0]).toBe(failover);
  expect(explanation.match(/failover|problem standby/g)).toEqual(["failover"]);
  expect(await swarm.explain("node", "b")).toContain(`run nowhere else.\n${failover}`);
  await swarm.api.removeNode({ id: idOf("b"), force: true });
  await swarm.pass();
  expect(adviceOf(await swarm.explain("service", "db"))[0]).toBe(failover);
});

test("the node with the only copy is removed only by force", async () => {
  await withCopy(0);
  await data.kill("b");
  await data.kill("c");
  await expect(swarm.api.removeNode({ id: idOf("c"), force: false })).rejects.toThrow(
    /node c has the data of volume .*volume failover/,
  );
});
