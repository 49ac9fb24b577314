import { DEFAULT_UPDATE_CONFIG, type TaskStatus } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { after, job, restart, service, stack, StagedStack } from "./staged-stack.ts";

const INTERRUPTED = { state: "failed", error: "a reboot", reason: "interrupted" } as const;
const COMPOSE = { "waggle.compose": "true" };
const port = { name: "", protocol: "tcp", targetPort: 80, publishedPort: 80 } as const;
const endpoint = { mode: "vip", ports: [{ ...port, publishMode: "host" }] } as const;
const DEPLOYED = ["1 deployed", "2 deployed"];

/** The next `count` tasks of the service that are about to start end like this. */
function end({ swarm }: StagedStack, name: string, count: number, status: Partial<TaskStatus>) {
  const usual = swarm.behaviour;
  let left = count;
  swarm.behaviour = (task) =>
    task.service.name === name && task.status.state !== "running" && left-- > 0
      ? status
      : usual(task);
}

test.each([
  ["the defaults", {}],
  ["its own rollback", { update: { ...DEFAULT_UPDATE_CONFIG, failureAction: "rollback" } }],
  ["the order start-first", { update: { ...DEFAULT_UPDATE_CONFIG, order: "start-first" } }],
  ["one attempt", { task: { restart: { ...restart("any").restart, maxAttempts: 1 } } }],
  ["no restarts, and a port", { task: restart("none"), labels: COMPOSE, endpoint }],
] as const)("reboots do not fail the update of a service with %s", async (_, parts) => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("web", "1", parts)]));
  end(run, "web", 4, INTERRUPTED);
  expect(await run.deploy(stack([service("web", "2", parts)]))).toEqual(DEPLOYED);
  expect(run.running()).toEqual(["web:2"]);
});

test("a migration that a node of an earlier release reports as interrupted fails its deployment", async () => {
  const run = await StagedStack.start();
  const error = "the Docker Engine was stopped, and the task with it";
  end(run, "migrate", 1, { state: "failed", error });
  expect(await run.deploy(stack([job("migrate")]))).toEqual(["1 failed"]);
  expect((await run.failure())?.message).toMatch(/was interrupted: the Docker .* deploy again/);
  expect(run.created).toEqual(["migrate:1"]);
  expect(await run.deploy(stack([job("migrate")]))).toEqual(["1 failed", "2 deployed"]);
});

test.each([service, job])(
  "a task that stops its machine each time fails at the timeout",
  async (make) => {
    const run = await StagedStack.start();
    end(run, "web", Infinity, INTERRUPTED);
    expect(await run.deploy(stack([make("web")]), { timeoutMs: 60_000 })).toEqual(["1 failed"]);
    expect((await run.failure())?.message).toContain("a reboot");
  },
);

test("a service gets more time if its database was interrupted", async () => {
  const run = await StagedStack.start();
  const shop = (version: string) =>
    stack([service("db"), service("web", version, after("db", "healthy"))]);
  await run.deploy(shop("1"));
  end(run, "web", 5, { state: "failed", error: "task: non-zero exit (1)" });
  await run.submit(shop("2"));
  await run.pass(1_000);
  const [usual, db] = [run.swarm.behaviour, run.swarm.tasks("db")[0]?.id];
  run.swarm.behaviour = (task) => (task.id === db ? INTERRUPTED : usual(task));
  expect(await run.finish()).toEqual(DEPLOYED);
});

test.each([
  [2, "info"],
  [3, "problem"],
])("%i interruptions are no crash loop, and have the severity %s", async (count, severity) => {
  const run = await StagedStack.start();
  end(run, "web", count, INTERRUPTED);
  await run.deploy(stack([service("web")]));
  const text = await run.swarm.explain("service");
  expect(text).toContain(`${severity} interrupted: web.1: The task before it was interrupted`);
  expect(text).not.toMatch(/again and again|fail/);
});

test.each([
  ["not-started", 128],
  ["non-zero-exit", 137],
] as const)(
  "a task that fails with %s (%i) is not waiting for another service",
  async (reason, exitCode) => {
    const run = await StagedStack.start();
    const container = { containerId: "c", pid: 0, exitCode };
    end(run, "web", Infinity, { state: "failed", reason, container });
    await run.submit(stack([service("db"), service("web")]));
    await run.pass(20_000);
    expect(run.latest?.state).toBe("failed");
  },
);
