import { Readable } from "node:stream";
import { afterEach, beforeEach, expect, test } from "vitest";
import { TaskAccessError } from "@waggle/swarm-state";
import type { Exec } from "@waggle/swarm-state";
import { EXECS_MAX } from "../../src/limits.ts";
import { ExecTable } from "../../src/exec/exec-table.ts";
import { readExecCommand } from "../../src/objects/exec.ts";
import { type Answer, type Engine, openEngine } from "../support/engine.ts";
import { openFakeEngine } from "../support/fake-engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf } from "../support/swarm.ts";

let engine: Engine;
let exitCode: () => Promise<number>;

beforeEach(async () => {
  let nowMs = 1_795_000_000_000;
  exitCode = () => Promise.resolve(7);
  engine = await openEngine({
    now: () => (nowMs += 1),
    access: (task) => ({
      stat: () => Promise.resolve({ name: "a", size: 0, mode: 0, modifiedAtMs: 0, linkTarget: "" }),
      async *readArchive() {
        yield await Promise.resolve(Buffer.alloc(512));
        throw new TaskAccessError("failed", "a/b: Permission denied");
      },
      exec: (): Promise<Exec> =>
        Promise.resolve({
          output: Readable.from([{ stream: "stdout", data: Buffer.from(task.id) }]),
          resize: () => Promise.resolve(),
          exitCode: () => exitCode(),
        }),
    }),
  });
  const { store, control } = engine.swarm;
  const { id } = await control.createService({ spec: serviceSpec() });
  await addTasks(
    store,
    taskDraft("shared1", id),
    taskDraft("ended1", id, { slot: 2, state: "failed" }),
  );
  await addTasks(store, taskDraft("shared2", id, { state: "starting" }));
  await addTasks(store, taskDraft("global1", id, { slot: 0 }));
});

afterEach(() => engine.close());

const create = (name: string, body: object = { Cmd: ["true"] }): Promise<Answer> =>
  engine.call("POST", `/containers/${name}/exec`, { body });

async function run(name: string): Promise<{ readonly text: string; readonly path: string }> {
  const path = `/exec/${((await create(name)).json as { Id: string }).Id}`;
  const { text } = await engine.call("POST", `${path}/start`, { body: { Tty: true } });
  return { text, path };
}

test.each([
  [idOf("shared1"), "shared1"],
  ["shared1", "shared1"],
  [`web.1.${idOf("shared1")}`, "shared1"],
  ["web.1", "shared2"],
  [`web.${BEE}`, "global1"],
  ["web.bee", "global1"],
])("%s names the task %s", async (name, task) => {
  expect((await run(name)).text).toBe(idOf(task));
});

test.each([
  ["shared", 400, "task shared is ambiguous (2 matches found)"],
  ["globa", 404, "No such container: globa"],
  ["web.be", 404, "No such container: web.be"],
  ["web.3", 404, "No such container: web.3"],
  ["web.2", 404, "No such container: web.2: the task is not running"],
])("%s names no running task", async (name, status, message) => {
  expect(await create(name)).toMatchObject({ status, json: { message } });
});

test.each([
  [{}, "No exec command specified"],
  [{ Cmd: ["true"], WorkingDir: "tmp" }, 'the working directory "tmp" must be an absolute path'],
])("%o is refused", async (body, message) => {
  expect(await create("web.1", body)).toMatchObject({ status: 400, json: { message } });
});

test("a command runs once, and its exit code can be read", async () => {
  const { path } = await run("web.1");
  expect((await engine.call("GET", `${path}/json`)).json).toMatchObject({
    Running: false,
    ExitCode: 7,
  });
  expect((await engine.call("POST", `${path}/start`, { body: {} })).status).toBe(409);
});

test("a lost connection to the node is shown, and is not a success", async () => {
  exitCode = () => Promise.reject(new TaskAccessError("unavailable", "it was lost"));
  const { text, path } = await run("web.1");
  expect(text).toContain("exec failed: it was lost");
  expect((await engine.call("GET", `${path}/json`)).json).toMatchObject({ ExitCode: 255 });
});

test("an error early in an archive is shown", async () => {
  expect(await engine.call("GET", "/containers/web.1/archive?path=/a")).toMatchObject({
    status: 500,
    json: { message: "a/b: Permission denied" },
  });
});

test("a container of the local Engine has priority over a task with the same name", async () => {
  const fake = await openFakeEngine(`${engine.socketPath}.engine`);
  engine.engineSocket = fake.socketPath;
  fake.answer = ({ url = "" }, response) => {
    response.statusCode = url.includes("web.1") ? 200 : 404;
    response.end('{"Id":"local"}');
  };
  expect((await create("web.1")).json).toEqual({ Id: "local" });
  expect((await run("shared1")).text).toBe(idOf("shared1"));
  await fake.close();
});

test("the oldest commands are forgotten, but not while they run", async () => {
  const table = new ExecTable();
  const task = await engine.swarm.control.getTask(idOf("shared1"));
  const add = (): ReturnType<ExecTable["add"]> =>
    table.add(task, readExecCommand({ Cmd: ["true"] }));
  const instances = Array.from({ length: EXECS_MAX }, add);
  for (const instance of instances) instance.state = "running";
  expect(add).toThrow(`${EXECS_MAX} commands already run`);
  table.end(instances[5]!, 0);
  add();
  expect(instances.filter(({ id }) => table.get(id) === undefined)).toEqual([instances[5]]);
});
