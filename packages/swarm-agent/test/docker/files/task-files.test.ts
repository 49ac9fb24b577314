import { readdir, readFile, stat, statfs } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { ContainerSpec, FileReference } from "@waggle/swarm-state";
import { createTaskFiles } from "../../../src/docker/files/task-files.ts";
import type { TaskFiles } from "../../../src/docker/files/task-files.ts";
import { contentsOf } from "../../support/docker.ts";
import { testFolder } from "../../support/folder.ts";
import { never } from "../../support/processes.ts";
import { id, testTask } from "../../support/tasks.ts";

const node = { hostname: "host1", os: "linux", architecture: "x64" };
const isLinux = process.platform === "linux";
const isInMemory = ({ type }: { type: number }): boolean => type === 0x01021994;
const own = { uid: String(process.getuid?.()), gid: String(process.getgid?.()) };

function file(name: string, changes: Partial<FileReference["file"]> = {}): FileReference {
  return { id: name, name, file: { name, ...own, mode: 0o440, ...changes } };
}

function setup(): TaskFiles {
  // A node id of its own, since the folder is where all agents of the machine have theirs.
  const nodeId = `test-${process.pid}-${Math.random().toString(36).slice(2)}`;
  const files = createTaskFiles({ folder: undefined, nodeId, node });
  onTestFinished(async () => {
    for (const taskId of await files.taskIds()) await files.remove(taskId);
  });
  return files;
}

const write = (
  files: TaskFiles,
  container: Partial<ContainerSpec>,
  contents: Parameters<typeof contentsOf>[0],
): ReturnType<TaskFiles["write"]> =>
  files.write(testTask({}, container), {
    signal: never,
    contents: contentsOf(contents).files,
    rootUid: 0,
    rootGid: 0,
  });

test.skipIf(!isLinux)(
  "secrets and configs are files in memory, with their owner and mode",
  async () => {
    const files = setup();
    const container = {
      secrets: [file("password")],
      configs: [file("/etc/app.conf", { mode: 0o444 })],
    };
    const contents = { password: { data: "\0secret" }, "/etc/app.conf": { data: "a = 1" } };
    const written = await write(files, container, contents);
    expect(written.map(({ target }) => target)).toEqual(["/run/secrets/password", "/etc/app.conf"]);
    const [secret, config] = written.map(({ source }) => source);
    expect(await readFile(secret!, "utf8")).toBe("\0secret");
    expect((await stat(secret!)).mode & 0o777).toBe(0o440);
    expect((await stat(join(secret!, ".."))).mode & 0o777).toBe(0o700);
    expect((await stat(config!)).mode & 0o777).toBe(0o444);
    expect(await files.taskIds()).toEqual([id("task1")]);
    expect(await write(files, container, contents)).toEqual(written);
    await files.remove(id("task1"));
    expect(await files.taskIds()).toEqual([]);
  },
);

test.skipIf(!isLinux)("templates are filled in, with other files and the environment", async () => {
  const data = '{{.Service.Name}} {{ env "MODE" }} {{secret "password"}}{{ config `b` }}';
  const container = {
    env: ["MODE=slot {{.Task.Slot}}"],
    secrets: [file("password")],
    configs: [file("a"), file("b")],
  };
  const contents = {
    password: { data: "{{.Task.ID}}" },
    a: { data, templating: "golang" },
    b: { data: "!" },
  } as const;
  const [, a] = await write(setup(), container, contents);
  expect(await readFile(a!.source, "utf8")).toBe("web slot 3 {{.Task.ID}}!");
});

test.skipIf(!isLinux).each([
  ['é {{range 2}}{{config (print "b") | len}}{{end}}', "é 22"],
  // Go refuses these, but releases before 0.2.0 stored and ran them.
  ['{"slot":{{{.Task.Slot}}}} {{config "b"}}', '{"slot":{3}} ü'],
  ["{{.Task.Slot}} a {{", "3 a {{"],
])("the template %s gives %s", async (data, expected) => {
  const contents = { a: { data, templating: "golang" }, b: { data: "ü" } } as const;
  const [a] = await write(setup(), { configs: [file("a"), file("b")] }, contents);
  expect(await readFile(a!.source, "utf8")).toBe(expected);
});

test.skipIf(!isLinux).each([
  ["a\n{{upper .Task.Slot}}", 'config a failed: line 2: function "upper" is not defined'],
  ['{{secret "other"}}', 'the task has no secret with the target "other"'],
])("a template that cannot be filled in is refused: %s", async (data, message) => {
  const configs = [file("a")];
  const written = write(setup(), { configs }, { a: { data, templating: "golang" } });
  await expect(written).rejects.toThrow(message);
});

test.skipIf(!isLinux)("a name that the Engine would misread is refused", async () => {
  const written = write(setup(), { configs: [file("a:b")] }, { "a:b": { data: "x" } });
  await expect(written).rejects.toThrow('cannot have a colon in its name: "a:b"');
});

test("with user namespaces, owners are shifted", { tags: ["root"] }, async () => {
  const files = setup();
  const task = testTask({}, { secrets: [file("a", { uid: "1000", gid: "" })] });
  const { files: contents } = contentsOf({ a: { data: "x" } });
  const ids = { rootUid: 100_000, rootGid: 200_000 };
  const [written] = await files.write(task, { signal: never, contents, ...ids });
  expect(await stat(written!.source)).toMatchObject({ uid: 101_000, gid: 200_000 });
});

test.skipIf(!isLinux)("a folder on a disk is refused, and nothing is written", async () => {
  const parent = await testFolder();
  const files = createTaskFiles({ folder: join(parent, "secrets"), nodeId: "n", node });
  const hasMemory = isInMemory(await statfs(parent));
  const written = write(files, { secrets: [file("a")] }, { a: { data: "x" } });
  if (hasMemory) {
    expect(await written).toHaveLength(1);
    return;
  }
  await expect(written).rejects.toMatchObject({
    code: "platform-unsupported",
    message: expect.stringContaining("is on a disk") as string,
  });
  expect(await readdir(parent)).toEqual([]);
});
