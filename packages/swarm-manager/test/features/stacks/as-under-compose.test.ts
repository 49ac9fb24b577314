import { DEFAULT_UPDATE_CONFIG, type Task, type TaskStatus } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { after, ROLLED_BACK, service, stack, StagedStack } from "./staged-stack.ts";

const labels = { "waggle.compose": "true" };
const healthCheck = {
  test: ["CMD", "true"],
  intervalMs: 0,
  timeoutMs: 0,
  startPeriodMs: 0,
  startIntervalMs: 0,
  retries: 0,
};
const UNHEALTHY = { state: "starting", message: "unhealthy so far: refused" } as const;
const exited = (exitCode: number) =>
  ({
    state: "failed",
    error: `task: non-zero exit (${exitCode})`,
    container: { containerId: "c", pid: 1, exitCode },
  }) as const;

/** New tasks of the service report `status` for `ms` from now. */
function delay(run: StagedStack, name: string, ms: number, status: Partial<TaskStatus>): void {
  const { behaviour, clock } = run.swarm;
  const [fromMs, untilMs] = [clock.now(), clock.now() + ms];
  run.swarm.behaviour = (task: Task) => {
    if (task.service.name !== name || task.createdAtMs < fromMs || clock.now() >= untilMs) {
      return behaviour(task);
    }
    const isNews = task.desiredState === "running" && task.status.message !== status.message;
    return isNews ? status : undefined;
  };
}

/** Deploys the spec, and returns the history and the seconds until the deployment has ended. */
async function timed(run: StagedStack, ...request: Parameters<StagedStack["submit"]>) {
  const { number, createdAtMs } = await run.submit(...request);
  while (run.latest?.number === number && run.latest.state === "deploying") await run.pass(2_000);
  const seconds = (run.swarm.clock.now() - createdAtMs) / 1000;
  return { seconds, history: await run.finish() };
}

describe("an application that exits until its database answers", () => {
  const app = (db: string, web: string, parts = {}) =>
    stack([service("db", db, parts), service("web", web, after("db", "started"))]);

  test.each([
    ["names it", app("1", "1")],
    ["has no depends_on", stack([service("db"), service("web")])],
    [
      "reaches it through another service",
      stack([
        service("db"),
        service("pool", "1", { ...after("db", "started"), container: { healthCheck } }),
        service("web", "1", after("pool", "started")),
      ]),
    ],
  ])("comes up after a long first start, if it %s", async (_name, spec) => {
    const run = await StagedStack.start();
    delay(run, "web", 150_000, exited(1));
    await run.submit(spec);
    await run.pass(8_000);
    expect((await run.statuses()).at(-1)).toMatch(
      /non-zero exit \(1\)\. It may be waiting for db, so it is restarted for up to 10 min/,
    );
    run.changeLeader();
    expect(await run.finish()).toEqual(["1 deployed"]);
  });

  test("gets a minute in its first start, if the database is outside of the stack", async () => {
    const run = await StagedStack.start();
    delay(run, "web", 40_000, exited(1));
    expect(await run.deploy(stack([service("web", "1", { labels })]))).toEqual(["1 deployed"]);
  });

  test("fails at the timeout", async () => {
    const run = await StagedStack.start();
    const { seconds, history } = await timed(run, app("1", "crash"), { timeoutMs: 90_000 });
    expect(history).toEqual(["1 failed"]);
    expect(seconds).toBeGreaterThan(90);
    expect(seconds).toBeLessThan(110);
  });

  test.each([
    ["is rejected", { state: "rejected", error: "no such image" } as const],
    ["has no such command", exited(127)],
  ])("gets no time if it %s", async (_name, status) => {
    const run = await StagedStack.start();
    delay(run, "web", Infinity, status);
    expect((await timed(run, app("1", "1"))).seconds).toBeLessThan(20);
  });

  test("gives its database no time in return", async () => {
    const run = await StagedStack.start();
    expect((await timed(run, app("crash", "1"))).seconds).toBeLessThan(20);
  });

  test("comes up if both are updated", async () => {
    const run = await StagedStack.start();
    await run.deploy(app("1", "1"));
    delay(run, "web", 50_000, exited(1));
    expect(await run.deploy(app("2", "2"))).toEqual(["1 deployed", "2 deployed"]);
  });

  test.each([
    ["is unchanged", "1", {}, 20],
    ["is updated, and healthy", "2", { container: { healthCheck } }, 20],
    ["is updated, and has no health check", "2", {}, 75],
  ])("is rolled back soon if it is broken and the database %s", async (_name, db, parts, most) => {
    const run = await StagedStack.start();
    await run.deploy(app("1", "1", parts));
    const { seconds, history } = await timed(run, app(db, "crash", parts));
    expect(history).toEqual(ROLLED_BACK);
    expect(seconds).toBeLessThan(most);
  });
});

describe("a task that is unhealthy from its start", () => {
  const web = (version: string) => stack([service("web", version, { labels })]);

  test("gets the whole timeout in its first deployment, and `explain` gives advice", async () => {
    const run = await StagedStack.start();
    delay(run, "web", 150_000, UNHEALTHY);
    await run.submit(web("1"));
    await run.pass(5_000);
    expect(await run.swarm.explain("service")).toMatch(/problem starting: [^]*start_period/);
    expect(await run.finish()).toEqual(["1 deployed"]);
    expect(run.created).toEqual(["web:1"]);
  });

  test("fails an update within a minute", async () => {
    const run = await StagedStack.start();
    await run.deploy(web("1"));
    const { behaviour } = run.swarm;
    delay(run, "web", Infinity, UNHEALTHY);
    const broken = run.swarm.behaviour;
    run.swarm.behaviour = (task) =>
      (task.spec.container.command[1] === "2" ? broken : behaviour)(task);
    const { seconds, history } = await timed(run, web("2"));
    expect(history).toEqual(ROLLED_BACK);
    expect(seconds).toBeLessThan(45);
    expect((await run.failure())?.message).toMatch(/is unhealthy so far: refused.*start_period/);
  });

  test("gets in an update the time that the old task needed", async () => {
    const run = await StagedStack.start();
    for (const version of ["1", "2"]) {
      delay(run, "web", 120_000, UNHEALTHY);
      await run.deploy(web(version));
    }
    expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
  });
});

describe("a service without `restart` that exits with 0", () => {
  const setUp = { ...labels, "waggle.may-complete": "true" };
  const seed = (version: string, parts = {}) =>
    stack([service("seed", version, { labels: setUp, ...parts })]);

  async function start(): Promise<StagedStack> {
    const run = await StagedStack.start();
    const { behaviour } = run.swarm;
    run.swarm.behaviour = (task) =>
      task.spec.container.command[1]?.startsWith("once") ? { state: "complete" } : behaviour(task);
    return run;
  }

  test("runs once for each version", async () => {
    const run = await start();
    const update = { ...DEFAULT_UPDATE_CONFIG, failureAction: "rollback" } as const;
    for (const version of ["once-1", "once-1", "once-2"]) {
      await run.deploy(seed(version, { update }));
    }
    await run.pass(60_000);
    expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
    expect(run.created).toEqual(["seed:once-1", "seed:once-2"]);
    expect(await run.statuses()).toEqual(["seed ready: 1 of 1 tasks have completed"]);
    expect((await run.swarm.api.getService(run.service("seed")!.id)).completedTasks).toBe(1);
    expect(await run.swarm.explain("service", "seed")).not.toMatch(/problem/);
  });

  test.each(["start-first", "stop-first"] as const)("ends its old task (%s)", async (order) => {
    const run = await start();
    const update = { ...DEFAULT_UPDATE_CONFIG, order };
    await run.deploy(seed("1", { update }));
    expect(await run.deploy(seed("once", { update }))).toEqual(["1 deployed", "2 deployed"]);
    expect(run.created).toEqual(["seed:1", "seed:once"]);
    expect(run.running()).toEqual([]);
  });

  test("is restarted after a failure", async () => {
    const run = await start();
    await run.deploy(seed("flaky"));
    expect(run.running()).toEqual(["seed:flaky"]);
  });

  test("starts again when it gets `restart`, and gets the label without a restart", async () => {
    const run = await start();
    await run.deploy(seed("1", { labels: {} }));
    await run.deploy(seed("1"));
    expect(run.created).toEqual(["seed:1"]);
    await run.deploy(seed("once"));
    run.swarm.behaviour = () => ({ state: "running" });
    await run.deploy(seed("once", { labels }));
    expect(run.running()).toEqual(["seed:once"]);
  });
});
