// Moves of volumes through archives, with a crash at each step.
import { volumeNamed } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const ORDERS = "all orders";
const [SOURCE, TARGET] = [4, 5];

const volumeOf = (run: Scenario) => {
  const view = run.swarm.leader?.manager?.store.view();
  return view && volumeNamed(view, "data");
};
const contentOn = (run: Scenario, host: number) => run.host(host).tasks.volumes.contents;
const hostsWithTask = (run: Scenario) => run.processes().map((each) => Number.parseInt(each));
const move = (run: Scenario, host: number, options = {}) =>
  run.call(1, ({ volumes }) => volumes.move("data", `host-${host}`, options));

/** Three managers, and a database with data on the first of two workers. */
async function startDatabase(): Promise<Scenario> {
  const run = await startScenario(3, 2);
  await run.changeNode(TARGET, { availability: "pause" });
  const ContainerSpec = {
    Image: "postgres",
    Mounts: [{ Type: "volume", Source: "data", Target: "/data" }],
  } as const;
  const TaskTemplate = { ContainerSpec, Placement: { Constraints: ["node.role==worker"] } };
  const Labels = { "waggle.pin-volumes": "true" };
  await run.call(1, ({ services }) => services.create({ Name: "db", Labels, TaskTemplate }));
  await run.timeUntil(() => volumeOf(run)?.isCreated === true);
  await run.changeNode(TARGET, { availability: "active" });
  contentOn(run, SOURCE).set("data", ORDERS);
  for (const { tasks } of run.swarm.hosts) tasks.volumes.stores.isBeyondLimits = true;
  return run;
}

/**
 * Waits until the task runs after the move, and checks at each step that no task runs beside other
 * data.
 */
async function untilMoved(run: Scenario): Promise<void> {
  await run.timeUntil(() => {
    const hosts = hostsWithTask(run);
    expect(hosts.map((host) => contentOn(run, host).get("data"))).toEqual(
      hosts.length === 0 ? [] : [ORDERS],
    );
    const volume = volumeOf(run);
    return (
      volume !== undefined &&
      volume.move === undefined &&
      run.host(hosts[0] ?? 1).nodeId === volume.nodeId
    );
  });
}

async function untilPhase(run: Scenario, phase: string): Promise<void> {
  const isEarly = phase === "checking" || undefined;
  await run.timeUntil(() => {
    const { move } = volumeOf(run) ?? {};
    return move?.phase === phase && move.isEarly === isEarly;
  }, 5);
  if (phase === "copying") await run.advance(500);
}

test.each(["leader", "source", "target"])(
  "a move survives a crash of the %s in each phase",
  async (who) => {
    const run = await startDatabase();
    let [from, to] = [SOURCE, TARGET];
    for (const phase of ["checking", "stopping", "copying", "verifying"]) {
      // The old copy of the last round is there.
      if (phase !== "checking") contentOn(run, to).set("data", "outdated");
      await move(run, to, { replace: true });
      await untilPhase(run, phase);
      const victim = { leader: run.swarm.leader!.number, source: from, target: to }[who]!;
      run.host(victim).crash("power");
      await run.advance(3_000);
      await run.start(victim);
      await untilMoved(run);
      expect([phase, hostsWithTask(run), contentOn(run, from).get("data")]).toEqual([
        phase,
        [to],
        ORDERS,
      ]);
      [from, to] = [to, from];
    }
  },
);

test("every manager explains why a move fails, and the leader has a metric for it", async () => {
  const run = await startDatabase();
  await move(run, TARGET);
  await untilPhase(run, "copying");
  run.host(TARGET).crash("power");
  const { manager, number } = run.swarm.leader!;
  await run.timeUntil(() => manager!.failingWork().length > 0);
  const metric = manager!.monitor.metrics.find(({ name }) => name === "reconciler_failures")!;
  expect([...metric.samples()]).toMatchObject([
    { labels: { reconciler: "volumes", error: "unavailable" }, value: 1 },
  ]);
  // Its code is loaded on demand. Virtual time must not pass meanwhile.
  const explained = run.host((number % 3) + 1).client.services.explain("db");
  await run.advance(100);
  await vi.dynamicImportSettled();
  expect((await run.settle(explained)).Findings[0]).toMatchObject({
    Cause: "work-failing",
    Text: expect.stringContaining("The leader cannot move volume data: ") as string,
  });
  await run.start(TARGET);
  await untilMoved(run);
  expect(manager!.failingWork()).toEqual([]);
});

test("a target that has the volume is refused before any task stops", async () => {
  const run = await startDatabase();
  const before = run.processes();
  contentOn(run, TARGET).set("data", "foreign");
  await move(run, TARGET);
  await untilMoved(run);
  expect(volumeOf(run)?.failure).toContain("has a volume data already");
  await run.advance(1_000);
  expect([run.processes(), contentOn(run, TARGET).get("data")]).toEqual([before, "foreign"]);
});

test("a damaged or cancelled copy is deleted, replaces nothing, and the task returns to the source", async () => {
  const run = await startDatabase();
  contentOn(run, TARGET).set("data", "older");
  await move(run, TARGET, { replace: true });
  await untilPhase(run, "verifying");
  const { staged } = run.host(TARGET).tasks.volumes;
  staged.set(volumeOf(run)!.move!.id, "damaged");
  await untilMoved(run);
  expect(volumeOf(run)?.failure).toBe("the copy differs from the original");
  await run.timeUntil(() => staged.size === 0);

  await move(run, TARGET, { replace: true });
  await untilPhase(run, "verifying");
  await move(run, SOURCE);
  await untilMoved(run);
  await run.timeUntil(() => staged.size === 0);
  expect([hostsWithTask(run), contentOn(run, TARGET).get("data")]).toEqual([[SOURCE], "older"]);
});

/** Lets the target die after its Engine has written the copy, until the move is given up. */
async function abandonMove() {
  const run = await startDatabase();
  run.host(TARGET).tasks.volumes.obstacle = "it does not run as root";
  const { Warnings } = await move(run, TARGET);
  expect(Warnings).toEqual([expect.stringMatching(/host-5 .* root\. Extended attributes/)]);
  await untilPhase(run, "verifying");
  run.kill(TARGET);
  await run.timeUntil(() => volumeOf(run)?.move?.problem !== undefined);
  run.swarm.suspend(300_000);
  await untilMoved(run);
  expect(hostsWithTask(run)).toEqual([SOURCE]);
  expect(volumeOf(run)?.failure).toContain("An incomplete copy may have stayed on node host-5");
  return run;
}

test("a node that was down when its move was given up deletes the copy when it returns", async () => {
  const run = await abandonMove();
  await run.start(TARGET);
  await run.timeUntil(() => !contentOn(run, TARGET).has("data"));
  await move(run, TARGET);
  await untilMoved(run);
  expect(volumeOf(run)?.failure).toBeUndefined();
});

test("such a copy stays after another operation, and a move to its node warns about it", async () => {
  const run = await abandonMove();
  const missingUpload = {
    name: "data",
    nodeId: run.host(SOURCE).nodeId!,
    uploadId: "u".repeat(25),
  };
  await run.settle(run.control.moveVolume(missingUpload));
  await untilMoved(run);
  await run.start(TARGET);
  await run.advance(30_000);
  await move(run, TARGET);
  await run.timeUntil(() => volumeOf(run)?.failure?.includes("already") === true);
  expect(volumeOf(run)?.failure).toMatch(/may be incomplete\. Add --replace to delete that one$/);
});

test.each([SOURCE, TARGET])(
  "after a recovery that has lost a whole move, the task waits until host %i is chosen",
  async (chosen) => {
    const run = await startDatabase();
    run.kill(3);
    await run.advance(5_000);
    await move(run, TARGET);
    await untilMoved(run);
    await run.advance(1_000);
    for (const manager of [1, 2]) run.kill(manager);
    await run.start(3);
    await run.call(3, ({ swarm }) => swarm.recover());
    await run.advance(90_000);
    expect(hostsWithTask(run)).toEqual([]);
    await run.call(3, ({ volumes }) => volumes.move("data", `host-${chosen}`, { noCopy: true }));
    await untilMoved(run);
    expect(hostsWithTask(run)).toEqual([chosen]);
  },
);

test.each([
  ["at once", {}, false],
  [
    "when its route holds requests",
    { "waggle.route.host": "db.example.com", "waggle.route.port": "80" },
    true,
  ],
])("a move stops a task with a published port %s", async (_title, labels, waits) => {
  const run = await startDatabase();
  await run.call(1, ({ services }) =>
    services.update("db", (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, ...labels },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] },
    })),
  );
  await run.advance(30_000);
  await move(run, TARGET);
  await untilPhase(run, "stopping");
  await run.advance(1_500);
  expect(hostsWithTask(run)).toEqual(waits ? [SOURCE] : []);
  await untilMoved(run);
});

test("a task waits for a lost mount, and then runs with its data", async () => {
  const run = await startDatabase();
  const { tasks } = run.host(SOURCE);
  tasks.volumes.unmounted.add("data");
  tasks.powerLoss();
  await run.advance(30_000);
  expect(hostsWithTask(run)).toEqual([]);
  tasks.volumes.unmounted.clear();
  await untilMoved(run);
  expect(hostsWithTask(run)).toEqual([SOURCE]);
});
