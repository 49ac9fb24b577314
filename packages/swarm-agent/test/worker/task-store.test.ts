import { expect, test } from "vitest";
import { mkdir, readdir, readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { openTaskStore } from "../../src/worker/task-store.ts";
import { openFilesIn, testFolder } from "../support/folder.ts";
import { id, testTask } from "../support/tasks.ts";

test("loads the stored assignment, and the task's own status if there is one", async () => {
  const folder = await testFolder();
  const store = await openTaskStore(folder);
  const a = testTask({ id: id("a") });
  const b = testTask({ id: id("b") });
  await store.putTask(a);
  await store.putTask(b);
  const status = { ...b.status, state: "running" as const, message: "started" };
  await store.putStatus(id("b"), status);
  await store.putTask(testTask({ id: id("c") }));
  await store.remove(id("c"));
  const loaded = await (await openTaskStore(folder)).load();
  expect(loaded).toEqual({
    tasks: [
      {
        task: JSON.parse(JSON.stringify(a)) as unknown,
        status: { ...a.status, container: undefined },
      },
      { task: JSON.parse(JSON.stringify(b)) as unknown, status },
    ],
    damaged: [],
  });
});

test("no record keeps a registry login, and a task that still needs one is forgotten", async () => {
  const folder = await testFolder();
  const store = await openTaskStore(folder);
  const [earlier, running, unstarted] = ["a", "b", "c"].map((name) => {
    const task = testTask({ id: id(name) });
    const container = { ...task.spec.container, registryAuth: "the-login" };
    return { ...task, spec: { ...task.spec, container } };
  });
  for (const task of [earlier!, running!, unstarted!]) await store.putTask(task);
  await store.putStatus(running!.id, { ...running!.status, state: "running" });
  const fileOf = (name: string): string => join(folder, "tasks", name, "task.json");
  const record = { format: "waggle-task", version: 1, value: earlier };
  await writeFile(fileOf(earlier!.id), JSON.stringify(record));
  const { tasks } = await store.load();
  expect(tasks.map(({ task }) => task.spec.container.registryAuth)).toEqual([
    "the-login",
    undefined,
  ]);
  const names = await readdir(join(folder, "tasks"));
  expect(names).toEqual([earlier!.id, running!.id]);
  for (const name of names) expect(await readFile(fileOf(name), "utf8")).not.toContain("the-login");
});

test("damaged records are reported and do not affect the others", async () => {
  const folder = await testFolder();
  const store = await openTaskStore(folder);
  for (const taskId of ["a", "b", "c", "d", "e", "f"]) {
    await store.putTask(testTask({ id: id(taskId) }));
  }
  const at = (taskId: string, name = "task.json"): string =>
    join(folder, "tasks", id(taskId), name);
  await truncate(at("a"), 40);
  await writeFile(at("b"), JSON.stringify({ format: "waggle-task", version: 2, value: {} }));
  await writeFile(
    at("c"),
    JSON.stringify({ format: "waggle-task", version: 1, value: { id: id("c") } }),
  );
  await truncate(at("d"), 5 * 1024 * 1024);
  await writeFile(at("e", "status.json"), "{}");
  await mkdir(join(folder, "tasks", "empty"));
  const { tasks, damaged } = await store.load();
  expect(tasks.map(({ task }) => task.id)).toEqual([id("f")]);
  expect(damaged.map(({ taskId }) => taskId)).toEqual([
    ...["a", "b", "c", "d", "e"].map(id),
    "empty",
  ]);
});

test("the last of several concurrent writes wins", async () => {
  const folder = await testFolder();
  const store = await openTaskStore(folder);
  const named = (length: number) =>
    testTask({ service: { name: "x".repeat(length), labels: {} }, version: length });
  const lengths = Array.from({ length: 30 }, (_, at) => 30_000 - at * 1_000);
  await Promise.all(lengths.map((length) => store.putTask(named(length))));
  const { tasks, damaged } = await store.load();
  expect(damaged).toEqual([]);
  expect(tasks.map(({ task }) => task.version)).toEqual([1_000]);
  await Promise.all([store.putTask(testTask()), store.remove(id("task1"))]);
  expect(await readdir(join(folder, "tasks"))).toEqual([]);
});

test("thousands of records do not open thousands of files", async () => {
  const folder = await testFolder();
  const store = await openTaskStore(folder);
  let most = 0;
  const done = Promise.all(
    Array.from({ length: 400 }, (_, at) => store.putTask(testTask({ id: id(`t${at}x`) }))),
  ).then(() => true);
  while (!(await Promise.race([done, nextTurn(false)]))) most = Math.max(most, openFilesIn(folder));
  expect(most).toBeLessThanOrEqual(32);
  expect((await store.load()).tasks).toHaveLength(400);
});

test("no partly written file remains", async () => {
  const folder = await testFolder();
  const store = await openTaskStore(folder);
  await store.putTask(testTask());
  await store.putTask(testTask());
  expect(await readdir(join(folder, "tasks", id("task1")))).toEqual(["task.json"]);
});

test("a directory that cannot be made is a clear error", async () => {
  const folder = await testFolder();
  await writeFile(join(folder, "file"), "");
  await expect(openTaskStore(join(folder, "file"))).rejects.toMatchObject({
    name: "AgentError",
    code: "directory-unusable",
  });
});
