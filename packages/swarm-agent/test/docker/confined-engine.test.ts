import { readdir } from "node:fs/promises";
import { expect, test } from "vitest";
import type { DockerExecutor } from "../../src/docker/index.ts";
import { TestArtifacts } from "../support/bundles.ts";
import { setupDocker } from "../support/docker.ts";
import { testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";

const sourcesOf = (body: unknown): string[] =>
  (body as { HostConfig: { Mounts: { Source: string }[] } }).HostConfig.Mounts.map(
    ({ Source }) => Source,
  );

/** An Engine that does not see the agent's folder. */
async function setup() {
  const [directory, root] = [await testFolder(), await testFolder()];
  const artifacts = new TestArtifacts();
  const docker = await setupDocker({ directory, artifacts });
  const { engine } = docker;
  engine.info["DockerRootDir"] = root;
  engine.routes.set("POST /containers/create", (call, response) => {
    const isHidden = sourcesOf(call.body).some((path) => path.startsWith(directory));
    if (!isHidden && call.query.has("name")) engine.containers.answer(call, response);
    else response.writeHead(isHidden ? 400 : 404).end('{"message":"refused"}');
  });
  const prepare = async (type: "bind" | "bundle", source: string): Promise<void> => {
    const mounts = [{ type, source, target: "/www", readOnly: true }];
    await (await docker.controller({ mounts })).prepare({ signal: never });
  };
  const bundle = await artifacts.add([{ name: "index.html", text: "hello" }]);
  return { ...docker, directory, root, bundle, prepare };
}

test("bundles are in the Engine's own folder, until the node leaves", async () => {
  const { prepare, bundle, container, root, executor } = await setup();
  await prepare("bundle", bundle);
  const [source = ""] = sourcesOf(container().body);
  expect(source).toContain(root);
  expect(await readdir(source)).toEqual(["index.html"]);
  await (executor as DockerExecutor).removeBundles();
  expect(await readdir(root)).toEqual([]);
});

test("a task names the cause if the node cannot use that folder", async () => {
  const { prepare, bundle, engine, root } = await setup();
  engine.info["DockerRootDir"] = `${root}/elsewhere`;
  await expect(prepare("bundle", bundle)).rejects.toThrow(/Engine does not see .*snap/);
});

test("a hidden path and a missing path give different results", async () => {
  const { prepare, directory } = await setup();
  await expect(prepare("bind", directory)).rejects.toThrow(`does not see ${directory},`);
  await expect(prepare("bind", `${directory}/missing`)).rejects.toThrow("refused");
});
