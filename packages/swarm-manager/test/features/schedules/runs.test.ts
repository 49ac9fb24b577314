import { KEPT_RUNS_MAX } from "@waggle/swarm-state/internal";
import { describe, expect, test, vi } from "vitest";
import { StagedSwarm } from "../../explain/staged-swarm.ts";
import { refused } from "../../support/control.ts";
import { everyMinutes } from "../../support/every-minutes.ts";
import { job, StagedJob } from "./staged-job.ts";

const completions = (totalCompletions: number, maxConcurrent = 1) =>
  ({ mode: { type: "replicated-job", maxConcurrent, totalCompletions } }) as const;

describe("a scheduled job", () => {
  test("waits for its times, and tells its tasks the time", async () => {
    const run = await StagedJob.start(job({}, completions(3, 2)));
    expect(run.swarm.tasks()).toEqual([]);
    expect(await run.swarm.explain("service")).toBe(
      "It has not run yet. Next run: 1970-01-01 00:17 UTC.",
    );
    run.swarm.store.subscribe(() => queueMicrotask(() => run.changeLeader()));
    await run.until(18);
    expect(await run.history()).toEqual(["17 succeeded", "18 succeeded"]);
    expect(run.swarm.tasks().flatMap(({ spec }) => spec.container.env)).toEqual(
      [17, 17, 17, 18, 18, 18].map((minute) => `WAGGLE_SCHEDULED_TIME=1970-01-01T00:${minute}:00Z`),
    );
  });

  test("skips its times while a run goes on, until the time limit ends that", async () => {
    const run = await StagedJob.start(job({ timeout: "2m15s" }), "hang");
    await run.until(19);
    expect(await run.history()).toEqual(["17 timed-out", "18-19 overlap"]);
    expect(run.running()).toEqual([]);
    expect(await run.swarm.explain("service")).toMatchInlineSnapshot(`
      "Run 1 started at 1970-01-01 00:17 UTC, and timed out after 2 min. Next run: 1970-01-01 00:20 UTC.
      problem run-failed: Run 1 did not succeed: it reached its time limit of 2 min.
      > Read its output: \`swarm-node job history web 1\`.
      > Run it again: \`swarm-node job run web\`.
      info run-skipped: The runs from 1970-01-01 00:18 UTC to 1970-01-01 00:19 UTC were skipped: the run before had not ended.
      > Limit the time of a run with the label waggle.schedule.timeout, or set waggle.schedule.overlap=replace."
    `);
    expect(await run.swarm.explain("task", run.swarm.tasks()[0]!.id)).toContain(
      "It was stopped because it reached its time limit",
    );
  });

  test("of a Compose file is not told to add labels, which `x-schedule` excludes", async () => {
    const spec = job({});
    const run = await StagedJob.start(
      { ...spec, labels: { ...spec.labels, "waggle.compose": "true" } },
      "hang",
    );
    await run.until(19);
    expect(await run.swarm.explain("service")).toContain("with `timeout` in `x-schedule`");
  });

  test("can replace the run that goes on", async () => {
    const run = await StagedJob.start(job({ overlap: "replace" }), "hang");
    await run.until(18);
    expect(await run.history()).toEqual(["17 replaced", "18 running"]);
    expect(run.running().map(({ jobIteration }) => jobIteration)).toEqual([2]);
  });

  test("has three attempts in each run, unless its restart policy has a limit", async () => {
    const run = await StagedJob.start(job(), "fail");
    const created = vi.fn();
    run.swarm.store.subscribe(({ changes }) => {
      for (const { type, object } of changes) {
        if (type === "create" && object.kind === "task") created(object.jobIteration);
      }
    });
    await run.until(17);
    await run.swarm.pass(20_000);
    const restart = { ...job().task.restart, maxAttempts: 1 };
    await run.swarm.deploy(job({}, { task: { restart } }));
    await run.until(19);
    expect(created.mock.calls.flat()).toEqual([1, 1, 1, 2, 2, 3, 3]);
    const [last] = await run.swarm.api.listRuns(run.id);
    expect(last?.run).toMatchObject({ state: "failed", exitCode: 3 });
    expect(last?.message).toMatch(/^task web\.0 failed on [ab]: exit 3$/);
  });

  test("starts only the latest missed run, and only within the deadline", async () => {
    const run = await StagedJob.start(job({ deadline: "40s" }));
    for (const outageMs of [(19 - 17) * 60_000 + 50_000, 2 * 60_000]) {
      run.loseLeader();
      await run.swarm.clock.advance(outageMs);
      run.changeLeader();
      await run.swarm.pass(20_000);
    }
    expect(await run.history()).toEqual([
      "17-18 missed",
      "19 succeeded",
      "20-21 missed",
      "22 succeeded",
    ]);
  });

  test.each([
    ["replace", "17 running", 1],
    ["fail", "17 failed", 0],
  ])(
    "with on-lost=%s, loses a node that has not reported its task",
    async (onLost, result, tasks) => {
      const run = await StagedJob.start(job({ "on-lost": onLost }));
      run.swarm.behaviour = () => undefined;
      await run.swarm.pass(21_000);
      const lost = run.swarm.tasks()[0]!.nodeId === run.swarm.node("a").id ? "a" : "b";
      await run.swarm.disconnect(lost, "bye");
      run.swarm.behaviour = () => ({ state: "running" });
      await run.until(17);
      expect(await run.history()).toEqual([result]);
      expect(run.running()).toHaveLength(tasks);
    },
  );

  test("keeps the tasks of its last runs, beyond the history limit", async () => {
    const run = await StagedJob.start();
    await run.until(17 + KEPT_RUNS_MAX + 1);
    const runs = await run.swarm.api.listRuns(run.id);
    expect(runs).toHaveLength(KEPT_RUNS_MAX);
    expect(runs.flatMap(({ taskIds }) => taskIds).reverse()).toEqual(
      run.swarm.tasks().map(({ id }) => id),
    );
    expect(run.swarm.tasks()).toHaveLength(KEPT_RUNS_MAX);
  });

  test("in global mode runs on the nodes that are there at its time", async () => {
    const run = await StagedJob.start(job({}, { mode: { type: "global-job" } }));
    await run.until(17);
    await run.swarm.join("c");
    await run.swarm.pass();
    expect(run.swarm.tasks()).toHaveLength(2);
    await run.until(18);
    expect(run.swarm.tasks()).toHaveLength(5);
    for (const name of ["a", "b", "c"]) await run.swarm.updateNode(name, { availability: "drain" });
    await run.until(19);
    expect(await run.history()).toEqual(["17 succeeded", "18 succeeded", "19 failed"]);
    expect(await run.swarm.explain("service")).toContain("no node can run it");
  });

  test("says why the leader cannot compute its time, and goes on when it can", async () => {
    const run = await StagedJob.start();
    run.nextTime = () => {
      throw new Error("the time zone is unknown");
    };
    await run.until(17);
    expect(await run.swarm.explain("service")).toContain(
      "No run starts, because the leader cannot compute the next time: the time zone is unknown",
    );
    run.nextTime = everyMinutes;
    await run.swarm.pass(20_000);
    expect(await run.history()).toEqual(["17 succeeded"]);
  });
});

describe("a change of a scheduled job", () => {
  const placement = { ...job().task.placement, constraints: ["node.hostname==nowhere"] };

  test.each([
    ["new tasks", {}, { task: { forceUpdate: 1 } }],
    ["a lower scale", completions(2, 2), completions(1)],
    [
      "other nodes",
      { mode: { type: "global-job" } },
      { mode: { type: "global-job" }, task: { placement } },
    ],
  ] as const)("to %s starts no run, and stops none", async (_name, before, after) => {
    const run = await StagedJob.start(job({}, before), "hang");
    await run.until(17);
    const ids = run.running().map(({ id }) => id);
    await run.swarm.deploy(job({}, after));
    expect(run.running().map(({ id }) => id)).toEqual(ids);
    run.tasksWill = "complete";
    await run.swarm.pass(5_000);
    expect(await run.history()).toEqual(["17 succeeded"]);
    expect(run.swarm.tasks().map(({ id }) => id)).toEqual(ids);
  });

  test("to a scale of 0 pauses it", async () => {
    const run = await StagedJob.start(job({}, completions(0)));
    await run.until(18);
    expect(await refused(run.swarm.api.runJob({ id: run.id, replace: false }))).toContain(
      "scaled to 0",
    );
    await run.swarm.deploy(job());
    await run.until(19);
    expect(await run.history()).toEqual(["17-18 paused", "19 succeeded"]);
  });

  test("to a scale of 0 stops the run under way, and keeps its tasks", async () => {
    const run = await StagedJob.start(job({}, completions(3)), "hang");
    await run.until(17);
    await run.swarm.deploy(job({}, completions(0)));
    await run.until(18);
    expect(await run.history()).toEqual(["17 failed", "18-18 paused"]);
    expect(run.swarm.tasks().map(({ status }) => status.state)).toEqual(["shutdown"]);
    expect(await run.swarm.explain("task", run.swarm.tasks()[0]!.id)).toContain("scaled to 0");
  });

  test("to another cron text takes effect at once", async () => {
    const run = await StagedJob.start();
    await run.swarm.deploy(job({}, { labels: { "waggle.schedule": "*/9 * * * *" } }));
    await run.until(19);
    expect(await run.history()).toEqual(["18 succeeded"]);
  });

  test("from or to an ordinary job keeps the run under way", async () => {
    const run = await StagedJob.start(job({}, { labels: {} }), "hang");
    await run.swarm.deploy(job());
    expect(await run.history()).toEqual(["now running"]);
    await run.swarm.deploy(job({}, { labels: {} }));
    expect(run.swarm.tasks()).toEqual(run.running());
    expect(run.running()).toHaveLength(1);
    expect(await refused(run.swarm.api.listRuns(run.id))).toContain("service web has no schedule");
  });
});

test("a run by hand waits for no time, and replaces another only if asked to", async () => {
  const run = await StagedJob.start(job(), "hang");
  const start = (replace: boolean) => run.swarm.api.runJob({ id: run.id, replace });
  await start(false);
  expect(await refused(start(false))).toContain("run 1 of web has not ended");
  await start(true);
  run.tasksWill = "complete";
  await run.until(17);
  expect(await run.history()).toEqual(["now replaced", "now succeeded", "17 succeeded"]);
});

test("1,000 jobs cost no transaction and no computed time between their times, also for a new leader", async () => {
  const run = new StagedJob(await StagedSwarm.start([]));
  const { api, clock, store } = run.swarm;
  const labels = { "waggle.schedule": "*/60 * * * *" };
  for (let at = 0; at < 1_000; at++) {
    await api.createService({ spec: job({}, { name: `job-${at}`, labels }) });
  }
  await clock.advance(1_000);
  const [update, nextTime] = [vi.spyOn(store, "update"), vi.spyOn(run, "nextTime")];
  run.changeLeader();
  await clock.advance(40 * 60_000);
  expect([update.mock.calls.length, nextTime.mock.calls.length]).toEqual([0, 0]);
  await clock.advance(4 * 60_000);
  expect(store.view().count("task")).toBe(1_000);
});
