import { expect, test } from "vitest";
import { LOCAL_IMAGE, setupDocker } from "../support/docker.ts";
import { logTexts, never, startTask, testExecutor } from "../support/processes.ts";
import { id, testTask } from "../support/tasks.ts";

const step = { signal: never };

test("a process that was reset runs again, and keeps its output", async () => {
  const executor = await testExecutor();
  const first = await startTask(executor, { command: ["sh", "-c", "echo first; exit 7"] });
  await first.wait(step);
  await first.release();
  await executor.reset!(testTask());
  const second = await startTask(executor, { command: ["sh", "-c", "echo second; exit 8"] });
  expect(await second.wait(step)).toEqual({ exitCode: 8 });
  expect(await logTexts(second)).toEqual(["stdout first", "stdout second"]);
});

test("a task that was reset gets a new container, and keeps the last one for its output", async () => {
  const { controller, engine, executor } = await setupDocker();
  const name = `web.3.${id("task1")}`;
  const task = testTask({}, { image: LOCAL_IMAGE, tty: true });
  for (const each of [name, `${name}.previous`]) {
    engine.routes.set(`GET /containers/${each}/logs`, (_, response) => {
      response.end(`2026-12-23T00:38:28.000000001Z ${each}\n`);
    });
  }
  const run = async () => {
    const made = await controller({ tty: true });
    await made.prepare(step);
    await made.start(step);
    return made;
  };
  const containers = () => engine.containers.all.map((each) => [each.id.at(-1), each.name]);
  for (let crash = 0; crash < 2; crash++) {
    await run();
    await expect(executor.reset!(task)).rejects.toThrow("still runs");
    engine.containers.exit(engine.containers.all.at(-1)!, 1);
    await executor.reset!(task);
    await executor.reset!(task);
  }
  const last = await run();
  expect(containers()).toEqual([
    ["2", `${name}.previous`],
    ["3", name],
  ]);
  expect(await logTexts(last)).toEqual([`stdout ${name}.previous`, `stdout ${name}`]);
  await last.remove();
  expect(containers()).toEqual([]);
});
