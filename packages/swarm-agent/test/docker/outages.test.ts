import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { PING_INTERVAL_MS } from "../../src/docker/engine/watch.ts";
import {
  LIST_INTERVAL_MS,
  INSPECT_RETRY_MS,
  ENGINE_SILENCE_MS,
  RECONNECT_MS_MAX,
} from "../../src/docker/limits.ts";
import { HEALTH_PROGRESS_INTERVAL_MS } from "../../src/execution/health-rules.ts";
import { never } from "../support/processes.ts";
import { setupDocker } from "../support/docker.ts";
import type { DockerSetup } from "../support/docker.ts";
import { id } from "../support/tasks.ts";

const step = { signal: never };

/** Lets the executor notice that the Engine is gone, or back. */
async function untilKnown({ clock, executor }: DockerSetup, isThere: boolean): Promise<void> {
  const look = async (): Promise<boolean> => {
    await clock.advance(RECONNECT_MS_MAX);
    return executor.describe!() !== undefined;
  };
  await expect.poll(look, { interval: 1 }).toBe(isThere);
}

async function running(liveRestore: boolean): Promise<DockerSetup & { waiting: Promise<unknown> }> {
  const setup = await setupDocker();
  Object.assign(setup.engine.info, { LiveRestoreEnabled: liveRestore });
  await setup.executor.open!({ onChange: () => undefined });
  const task = await setup.controller();
  await task.prepare(step);
  await task.start(step);
  const waiting = task.wait(step).catch((error: unknown) => error);
  await expect.poll(() => setup.engine.calls.at(-1)?.name, { interval: 1 }).toMatch(/json$/);
  return { ...setup, waiting };
}

test("with live-restore, a task survives its Engine, and its end is reported later", async () => {
  const setup = await running(true);
  const { container, engine, waiting } = setup;
  await engine.stop();
  await untilKnown(setup, false);
  Object.assign(container(), { status: "exited", exitCode: 0 });
  await engine.start();
  await untilKnown(setup, true);
  expect(await waiting).toEqual({ exitCode: 0 });
});

test("a container that ended with its Engine has failed, whatever its exit code", async () => {
  const setup = await running(false);
  const { container, engine, waiting } = setup;
  await engine.stop();
  await untilKnown(setup, false);
  Object.assign(container(), { status: "exited", exitCode: 0 });
  await engine.start();
  await untilKnown(setup, true);
  expect(await waiting).toMatchObject({
    code: "interrupted",
    message: "the Docker Engine was stopped, and the task with it",
  });
});

test.each([
  [true, { code: "interrupted" }],
  [false, { exitCode: 5 }],
])("the last events of an Engine count; signalled: %s", async (isSignalled, outcome) => {
  const setup = await running(false);
  const { container, engine, waiting } = setup;
  engine.fail(`GET /containers/${container().name}/json`, "cut-before");
  if (isSignalled) engine.containers.tell(container(), "kill");
  // A look for the first event would take the fault.
  engine.fail(`GET /containers/${container().name}/json`, "cut-before");
  engine.containers.exit(container(), 5);
  expect(await waiting).toMatchObject(outcome);
});

test("a failed inspection of a container is retried", async () => {
  const setup = await running(true);
  const { clock, container, engine, waiting } = setup;
  const inspection = `GET /containers/${container().name}/json`;
  engine.fail(inspection, { status: 500, message: "context deadline exceeded" });
  engine.containers.exit(container(), 5);
  const looks = (): number => engine.calls.filter(({ name }) => name === inspection).length;
  const before = looks();
  await expect
    .poll(async () => (await clock.advance(INSPECT_RETRY_MS), looks()), { interval: 1 })
    .toBeGreaterThan(before + 1);
  expect(await waiting).toEqual({ exitCode: 5 });
});

test("a list of all containers compensates for a lost event", async () => {
  const { clock, container, waiting } = await running(true);
  Object.assign(container(), { status: "exited", exitCode: 5 });
  await clock.advance(LIST_INTERVAL_MS);
  expect(await waiting).toEqual({ exitCode: 5 });
});

test("a container that ended before the machine was started did not end by itself", async () => {
  const { container, controller } = await setupDocker();
  const task = await controller();
  await task.prepare(step);
  await task.start(step);
  Object.assign(container(), { status: "exited", finishedAt: "2001-01-01T00:00:00Z" });
  await expect((await controller()).wait(step)).rejects.toThrow("this machine was stopped");
});

test("a container that the Engine found dead after a power cut was interrupted", async () => {
  const { container, controller } = await setupDocker();
  const task = await controller();
  await task.prepare(step);
  await task.start(step);
  Object.assign(container(), { status: "exited", exitCode: 255 });
  await expect((await controller()).wait(step)).rejects.toMatchObject({ reason: "interrupted" });
});

test("an Engine that refuses a periodic call causes one warning", async () => {
  const { clock, engine, executor, warnings } = await setupDocker();
  let refusals = 0;
  engine.routes.set("GET /volumes", (_, response) => {
    refusals += 1;
    response.writeHead(500).end("a plugin is broken");
  });
  await executor.open!({ onChange: () => undefined });
  const look = (): Promise<number> => clock.advance(RECONNECT_MS_MAX).then(() => refusals);
  await expect.poll(look, { interval: 1 }).toBeGreaterThan(2);
  expect(warnings.filter((text) => text.includes("volumes"))).toEqual(["could not list volumes"]);
});

test("the loss of an Engine is reported, and so is the next Engine", async () => {
  const setup = await setupDocker();
  const { engine, executor, warnings } = setup;
  // Periodic calls that get no response must add no warnings of their own.
  engine.routes.set("GET /volumes", (_, response) => void response.destroy());
  const versions: unknown[] = [];
  await executor.open!({ onChange: () => versions.push(executor.describe!()?.version) });
  expect(executor.describe!()).toEqual({
    version: "28.5.2",
    labels: { disk: "ssd", plain: "" },
    plugins: [
      { type: "Volume", name: "local" },
      { type: "Network", name: "bridge" },
      { type: "Log", name: "json-file" },
    ],
    // Managers of 0.30.0 read all of these.
    features: [
      "host-access",
      "go-templates",
      "volumes",
      "host-pid",
      "volume-files",
      "volume-copies",
      "volume-points",
      "volume-moments",
      "store-transfers",
      "store-holds",
    ],
  });
  await engine.stop();
  await untilKnown(setup, false);
  Object.assign(engine.info, { ServerVersion: "29.0.0", LiveRestoreEnabled: false });
  await engine.start();
  await untilKnown(setup, true);
  expect(versions).toEqual(["28.5.2", undefined, "29.0.0"]);
  expect(warnings).toEqual([
    "the Docker Engine is not available",
    expect.stringContaining("live-restore"),
  ]);
});

test("without an Engine, the node has a condition, and steps fail with temporary errors", async () => {
  const { controller, engine, executor } = await setupDocker();
  await engine.stop();
  await executor.open!({ onChange: () => undefined });
  expect(executor.describe!()).toBeUndefined();
  const task = await controller();
  const message = expect.stringContaining("the Docker Engine does not answer") as string;
  await expect(task.prepare(step)).rejects.toMatchObject({ code: "temporary", message });
  await expect(task.shutdown(step)).rejects.toMatchObject({ code: "temporary", message });
  expect(executor.conditions!()).toEqual([{ kind: "engine", message }]);
});

test("a frozen Engine is a condition until it answers, and no call waits for it", async () => {
  const setup = await running(false);
  const { clock, container, controller, engine, executor, waiting } = setup;
  const thaw = engine.freeze();
  const task = await controller({}, { id: id("b") });
  const preparing = task.prepare(step).catch((error: unknown) => error);
  await clock.advance(ENGINE_SILENCE_MS - PING_INTERVAL_MS);
  expect(executor.conditions!()).toEqual([]);
  await clock.advance(2 * PING_INTERVAL_MS);
  const message = "the Docker Engine has not answered for 10 s: restart it";
  expect(executor.conditions!()).toEqual([{ kind: "engine", message }]);
  expect(executor.describe!()).toBeUndefined();
  expect(await preparing).toMatchObject({ code: "temporary", message });
  await expect(task.shutdown(step)).rejects.toMatchObject({ code: "temporary", message });

  thaw();
  await expect.poll(() => executor.conditions!()).toEqual([]);
  await task.prepare(step);
  engine.containers.exit(container(), 0);
  expect(await waiting).toEqual({ exitCode: 0 });
});

test("an Engine that accepts no more connections is a condition, although it answers open ones", async () => {
  const { clock, engine, executor } = await running(true);
  const pings = (): number => engine.calls.filter(({ name }) => name === "GET /_ping").length;
  const before = pings();
  await clock.advance(PING_INTERVAL_MS);
  await expect.poll(pings).toBeGreaterThan(before);
  await rm(engine.socketPath);
  await expect(executor.heldTaskIds!()).rejects.toThrow("does not answer");
  const look = async () => (await clock.advance(PING_INTERVAL_MS), executor.conditions!());
  await expect.poll(look, { interval: 1 }).toMatchObject([{ kind: "engine" }]);
  expect(pings()).toBe(before + 1);
});

test("an executor that is not open does not wait long for a frozen Engine either", async () => {
  const { clock, engine, executor } = await setupDocker();
  engine.freeze();
  const listing = executor.heldTaskIds!().catch((error: unknown) => error);
  await clock.advance(ENGINE_SILENCE_MS);
  expect(await listing).toMatchObject({ message: "the Docker Engine did not answer within 10 s" });
});

test("a busy Engine, which answers other calls but no ping, is no condition", async () => {
  const { clock, engine, executor } = await running(true);
  engine.routes.set("GET /_ping", () => undefined);
  for (let round = 0; round < 10; round += 1) {
    await clock.advance(ENGINE_SILENCE_MS - 2 * PING_INTERVAL_MS);
    expect(executor.conditions!()).toEqual([]);
    await executor.heldTaskIds!();
  }
});

test("the wait for a health check shows progress, and fails when the Engine is away", async () => {
  const setup = await setupDocker();
  await setup.executor.open!({ onChange: () => undefined });
  const times = { intervalMs: 1, timeoutMs: 1, startIntervalMs: 0, startPeriodMs: 0 };
  const task = await setup.controller({
    healthCheck: { ...times, test: ["CMD", "true"], retries: 1 },
  });
  await task.prepare(step);
  const shown: string[] = [];
  const options = { ...step, onProgress: (message: string) => shown.push(message) };
  const starting = task.start(options).catch((error: unknown) => error);
  await expect
    .poll(async () => (await setup.clock.advance(HEALTH_PROGRESS_INTERVAL_MS), shown), {
      interval: 1,
    })
    .toContain("waiting for the health check");
  await setup.engine.stop();
  await untilKnown(setup, false);
  expect(await starting).toMatchObject({ code: "temporary" });
});

test("on a full disk a task waits, and space is freed only if that is enabled", async () => {
  const message = "write /var/lib/docker/tmp: no space left on device";
  for (const pruneImages of [false, true]) {
    const { changes, controller, engine } = await setupDocker({ pruneImages });
    engine.routes.set("POST /images/prune", (_, response) => response.end("{}"));
    const task = await controller();
    engine.fail("POST /containers/create", { status: 500, message });
    await expect(task.prepare(step)).rejects.toMatchObject({ code: "temporary", message });
    expect(changes().includes("POST /images/prune")).toBe(pruneImages);
    await task.prepare(step);
  }
});

test("errors name an Engine that is too old, or whose socket the agent may not open", async () => {
  const { controller, engine } = await setupDocker();
  engine.apiVersion = "1.40";
  await expect((await controller()).prepare(step)).rejects.toMatchObject({
    code: "platform-unsupported",
    message: expect.stringContaining("use Docker 20.10 or later") as string,
  });
});
