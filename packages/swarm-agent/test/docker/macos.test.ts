import { readdir, readFile, stat } from "node:fs/promises";
import { machine } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createTaskFiles } from "../../src/docker/files/task-files.ts";
import { contentsOf, setupDocker } from "../support/docker.ts";
import { testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

function pretendMacOs(): void {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: "darwin" });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
}

test("containers have the platform of the Engine, not that of the node", async () => {
  const { container, controller, engine, executor } = await setupDocker();
  Object.assign(engine.info, { OSType: "linux", Architecture: machine() });
  pretendMacOs();
  await executor.open!({ onChange: () => undefined });
  expect(executor.describe!()?.features).toContain(`engine-platform:linux/${machine()}`);
  await (await controller({ env: ["OS={{.Node.Platform.OS}}"] })).prepare({ signal: never });
  expect(container().body).toMatchObject({ Env: expect.arrayContaining(["OS=linux"]) as unknown });
});

test("on macOS, the secrets of a container are in a private folder on the disk", async () => {
  const diskFolder = join(await testFolder(), "files");
  pretendMacOs();
  const node = { hostname: "mac", os: "linux", architecture: "aarch64" };
  const files = createTaskFiles({ folder: undefined, diskFolder, nodeId: "node", node });
  const file = { name: "word", uid: "0", gid: "0", mode: 0o444 };
  const task = testTask({}, { secrets: [{ id: "word", name: "word", file }] });
  const contents = contentsOf({ word: { data: "secret" } }).files;
  const [written] = await files.write(task, { signal: never, contents, rootUid: 0, rootGid: 0 });
  expect(written?.source).toBe(join(diskFolder, task.id, "secret-0"));
  expect(await readFile(written!.source, "utf8")).toBe("secret");
  expect((await stat(diskFolder)).mode & 0o777).toBe(0o700);
  expect(await files.taskIds()).toEqual([task.id]);
  await files.remove(task.id);
  expect(await readdir(join(diskFolder, ".."))).toEqual([]);
});
