import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PauseRegistry } from "../../../src/docker/pauses/pauses.ts";
import { EngineClient } from "../../../src/docker/engine/client.ts";
import { INSPECT_RETRY_MS, PAUSE_DELAY_MS_MAX } from "../../../src/docker/limits.ts";
import { settle } from "../../support/clock.ts";
import { setupDocker } from "../../support/docker.ts";
import { testFolder } from "../../support/folder.ts";
import { never } from "../../support/processes.ts";

const step = { signal: never };

/**
 * A running task. `earlier` are the pauses of the agent before this one, which reads their record
 * when it is opened.
 */
async function running() {
  const directory = await testFolder();
  const setup = await setupDocker({ directory });
  const { clock, engine, executor } = setup;
  const task = await setup.controller();
  await task.prepare(step);
  await task.start(step);
  const earlier = new PauseRegistry(new EngineClient(engine.socketPath, clock), clock, directory);
  const freezer = { id: setup.container().id, file: join(directory, "cgroup.freeze") };
  const open = () => executor.open!({ onChange: () => undefined });
  return { ...setup, task, earlier, freezer, open };
}

test.each([
  ["thaws a container that was left frozen", "running", "0"],
  ["keeps a pause that the user has begun since", "paused", "1"],
] as const)("the next agent %s", async (_, status, word) => {
  const { container, earlier, freezer, open } = await running();
  await earlier.begin([freezer]);
  await writeFile(freezer.file, "1");
  container().status = status;
  await open();
  expect(await readFile(freezer.file, "utf8")).toBe(word);
});

test("only the checks outside of pauses stop a task, also if the Engine's log has few of them", async () => {
  const { clock, container, earlier, engine, freezer, open, task } = await running();
  const pausedMs = clock.now();
  await earlier.begin([freezer]);
  await clock.advance(5_000);
  await open();
  const checks: object[] = [];
  const fail = (...times: readonly number[]): void => {
    for (const time of times.map((ms) => new Date(ms).toISOString())) {
      checks.push({ Start: time, End: time, ExitCode: 1, Output: "down" });
    }
    container().health = {
      Status: "unhealthy",
      FailingStreak: checks.length,
      Log: checks.slice(-5),
    };
  };
  const looks = (): number => engine.calls.filter(({ name }) => /s\/.+\/json$/.test(name)).length;
  const inPause = [1, 2, 3, 4].map((second) => pausedMs + second * 1_000);
  fail(...inPause);
  const waiting = task.wait(step).catch((error: unknown) => error);
  for (const second of [6, 7, 8]) {
    const seen = looks() + 3;
    await expect
      .poll(() => clock.advance(INSPECT_RETRY_MS).then(looks), { interval: 1 })
      .toBeGreaterThan(seen);
    expect(container().status).toBe("running");
    fail(pausedMs + second * 1_000, ...inPause);
  }
  const status = () => clock.advance(INSPECT_RETRY_MS).then(() => container().status);
  await expect.poll(status, { interval: 1 }).toBe("exited");
  expect(await waiting).toMatchObject({ code: "unhealthy" });
});

test("a pause waits for another that has one of its containers", async () => {
  const { earlier: pauses } = await running();
  const first = await pauses.acquire(["a", "b"]);
  const taken: string[] = [];
  for (const id of ["b", "c"]) void pauses.acquire([id]).then(() => taken.push(id));
  await settle();
  expect(taken).toEqual(["c"]);
  await first.release();
  await settle();
  expect(taken).toEqual(["c", "b"]);
});

test("a stop ends the pause of its container, and allows no further one", async () => {
  const { earlier: pauses } = await running();
  const first = await pauses.acquire(["a", "b"]);
  await pauses.whileStopping("a", async () => {
    expect(first.signal.aborted).toBe(true);
    await first.release();
    const second = await pauses.acquire(["a"]);
    expect(second.signal.aborted).toBe(true);
    await second.release();
  });
  expect((await pauses.acquire(["a"])).signal.aborted).toBe(false);
});

test("a pause waits for commands that are starting, and later commands wait for the pause", async () => {
  const { earlier: pauses } = await running();
  const [first, second] = [await pauses.holdOff("a", never), await pauses.holdOff("a", never)];
  const events: string[] = [];
  const lock = pauses.acquire(["a", "b"]).finally(() => events.push("pause"));
  for (const id of ["b", "c"]) void pauses.holdOff(id, never).then(() => events.push(id));
  first();
  await settle();
  expect(events).toEqual(["c"]);
  second();
  await settle();
  expect(events).toEqual(["c", "pause"]);
  await (await lock).release();
  await settle();
  expect(events).toEqual(["c", "pause", "b"]);
});

test("a command whose start hangs delays a pause only for a limited time", async () => {
  const { clock, earlier: pauses } = await running();
  await pauses.holdOff("a", never);
  const lock = pauses.acquire(["a"]);
  await clock.advance(PAUSE_DELAY_MS_MAX);
  expect((await lock).signal.aborted).toBe(false);
});

test("a command stops waiting for a pause when its client leaves", async () => {
  const { earlier: pauses } = await running();
  await pauses.acquire(["a"]);
  const client = new AbortController();
  const waiting = pauses.holdOff("a", client.signal);
  client.abort(new Error("the client has left"));
  await expect(waiting).rejects.toThrow("the client has left");
});
