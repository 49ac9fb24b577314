import { chmod, link, symlink, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { Client, PinnedVolumeJson, StackDataJson, StackPlanJson } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { extract } from "tar-stream";
import { expect, onTestFinished, test } from "vitest";
import { createDeployment } from "../../src/deployment.ts";
import { FolderReader } from "../../src/volumes/folder-reader.ts";
import { VolumeSeeder } from "../../src/volumes/volume-seeder.ts";
import { folderWith } from "../shipping.ts";

const COMPOSE = 'name: shop\nservices: { db: { image: a, volumes: ["./data:/data"] } }';

async function setup(files: Record<string, string> = { "data/rows": "old" }) {
  const directory = await folderWith({ "compose.yaml": COMPOSE, ...files });
  const home = await folderWith();
  const imports: { name: string; options: unknown; entries: string[] }[] = [];
  const env = { HOME: home, PATH: process.env["PATH"], DOCKER_HOST: `unix://${home}/engine.sock` };
  const deployed = { name: "", services: [], volumes: [] as { Name: string }[] };
  const services = { list: () => Promise.resolve([]) };
  const volumes: Partial<Client["volumes"]> = {
    import: async (name, archive, options) => {
      imports.push({ name, options, entries: await list(await buffer(archive)) });
      return { Name: name, Services: [], FormerNodes: [], Copies: [] };
    },
    list: () => Promise.resolve(deployed.volumes as PinnedVolumeJson[]),
    waitForMove: (begun) => Promise.resolve(begun),
  };
  const client = { volumes, services } as unknown as Client;
  const deployment = createDeployment(client, "shop", {
    env,
  });
  /** Plans with this place for the volume. `null`: the managers say nothing about data. */
  const plan = async (place: Partial<StackDataJson> | null = {}) => {
    const project = await loadProject({ directory });
    const translation = await translateProject(project, deployed);
    const data = new VolumeSeeder(deployment, { ...project, translation });
    onTestFinished(() => data.close());
    const Name = translation.volumes[0]!.name;
    deployed.name = Name;
    const Node = { ID: "id1", Hostname: "host1" };
    const usual = { Kind: "volume", Name, Services: [], Pinned: true, Node, OtherNodes: [] };
    const Data = place === null ? undefined : [{ ...usual, StartsEmpty: true, ...place }];
    return data.plan({ Data } as StackPlanJson);
  };
  /** An Engine whose running containers have these writable binds. */
  const startEngine = async (sources: string[]): Promise<void> => {
    const server = createServer(({ url }, response) => {
      const Mounts = sources.map((Source) => ({ Type: "bind", Source, RW: true }));
      const containers = [{ Names: ["/shop-db-1"], Labels: {}, Mounts }];
      response.end(
        JSON.stringify(url === "/version" ? { Os: "linux", Arch: "amd64" } : containers),
      );
    });
    await new Promise<void>((resolve) => server.listen(join(home, "engine.sock"), resolve));
    onTestFinished(() => void server.close());
  };
  return { data: join(directory, "data"), env, deployment, deployed, imports, plan, startEngine };
}

async function list(archive: Buffer): Promise<string[]> {
  const parser = extract();
  parser.end(archive);
  const lines = [];
  for await (const entry of parser) {
    const { name, type, mode } = entry.header;
    lines.push(type === "directory" || type === "symlink" ? `${name} ${mode.toString(8)}` : type);
    entry.resume();
  }
  return lines.sort();
}

test("a new volume gets the folder with its root and links, only when the plan is carried out", async () => {
  const { data, imports, plan } = await setup();
  await chmod(data, 0o700);
  await link(join(data, "rows"), join(data, "hard"));
  await symlink("../elsewhere", join(data, "soft"));
  const { folders, execute } = await plan();
  expect(folders.fills).toMatchObject([{ folder: { shown: "./data" }, bytes: 6 }]);
  expect(imports).toEqual([]);
  await execute();
  expect(imports).toMatchObject([
    { options: { node: "id1" }, entries: ["./ 700", "./soft 777", "file", "link"] },
  ]);
  expect(imports[0]!.options).not.toHaveProperty("replace");
});

test("the volume of a file gets only that file, also through a link", async () => {
  const { data, imports, plan } = await setup({
    "compose.yaml": COMPOSE.replace("./data", "./data/a.db"),
    "data/rows": "old",
  });
  await symlink("rows", join(data, "a.db"));
  const { folders, execute } = await plan();
  expect(folders.fills).toMatchObject([{ folder: { shown: "./data/a.db" }, bytes: 3 }]);
  await execute();
  expect(imports).toMatchObject([{ entries: ["file"] }]);
});

test.each([
  ["has data", { StartsEmpty: false }, undefined],
  ["has a copy on another node", { OtherNodes: ["host2"] }, undefined],
  ["has no folder", {}, {}],
  [
    "has no pin, and a folder without files",
    { Pinned: false, Node: undefined },
    { "data/.keep": "" },
  ],
])("a volume that %s is not filled", async (_, place, files) => {
  const { imports, plan } = await setup(files);
  await (await plan(place)).execute();
  expect(imports).toEqual([]);
});

test("a change of the folder is a hazard, unless the volume is filled anew", async () => {
  const { data, deployed, plan } = await setup();
  await plan();
  deployed.volumes.push({ Name: deployed.name });
  await writeFile(join(data, "rows"), "newer");
  expect((await plan({ StartsEmpty: false })).hazards).toMatchObject([
    { Code: "files-left-behind" },
  ]);
  expect(await plan()).toMatchObject({ hazards: [], folders: { fills: [{}] } });
});

test.each([
  [{ Pinned: false, Node: undefined }, "as for a global service"],
  [{ Node: undefined }, "would get a node"],
])("files that cannot reach the volume stop the deployment: %j", async (place, reason) => {
  const { plan } = await setup();
  await expect(plan(place)).rejects.toThrow(new RegExp(`${reason}.*empty.*Nothing changed`));
});

test("a container that can write to the folder stops the fill, also if it starts after the plan", async () => {
  const { data, imports, plan, startEngine } = await setup();
  const sources = [`${data}base`, "/"];
  await startEngine(sources);
  const { execute } = await plan();
  sources.push(data);
  await expect(execute()).rejects.toThrow(/shop-db-1 runs on this machine.*No service was changed/);
  await expect(plan()).rejects.toThrow(/docker compose stop.*Nothing changed/);
  expect(imports).toEqual([]);
});

test("an archive is not completed if tar reports that a file has changed", async () => {
  const { env, imports, plan } = await setup();
  const script = "#!/bin/sh\nprintf %010240d 0; echo 'rows: file changed' >&2; exit 1";
  env.PATH = await folderWith({ tar: script });
  await expect((await plan()).execute()).rejects.toThrow("rows: file changed");
  expect(imports).toEqual([]);
});

test("a folder that this user may not read stops the deployment without an Engine", async () => {
  const { data, deployment } = await setup();
  const reader = new FolderReader(data, deployment);
  const folder = { name: "a", path: data, shown: "./data", isNew: true, isFilled: true };
  const scan = { bytes: 0, hasFiles: true, unreadable: data };
  await expect(reader.measure(folder, scan)).rejects.toThrow(/you may not read .*deploy as root/);
});

test("a key in a folder that would fill a volume is a hazard", async () => {
  const { plan } = await setup({ "data/backup.key": `SWMKEY-1-${"k".repeat(43)}` });
  expect((await plan({ StartsEmpty: false })).hazards).toEqual([]);
  expect((await plan()).hazards).toEqual([
    {
      Code: "secret-file",
      Message: expect.stringContaining("enter the volume: data/backup.key") as string,
    },
  ]);
});
