// Which folders are code, and whether a change of a volume's folder is noticed, with the real Git.
import { execFileSync } from "node:child_process";
import { cp, mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Client } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import type { DeployedResources } from "@waggle/compose/stack";
import { expect, test } from "vitest";
import { createDeployment } from "../../src/deployment.ts";
import { translateWithGit } from "../../src/volumes/volume-seeder.ts";
import { folderWith } from "../shipping.ts";

type Files = Readonly<Record<string, string>>;

const ENV = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" };

function git(cwd: string, line: string): void {
  const settings = ["user.name=a", "user.email=a@example.com", "protocol.file.allow=always"];
  const words = [...settings.flatMap((each) => ["-c", each]), ...line.split(" ")];
  execFileSync("git", words, { cwd, env: ENV, stdio: "pipe" });
}

function composeOf(mount: string, rest = ""): Files {
  const text = `name: shop\nservices: { api: { image: a, volumes: ["${mount}"] } }\n${rest}`;
  return { "compose.yaml": text };
}

/** A repository whose index has all files that it does not ignore. */
async function repositoryWith(files: Files): Promise<string> {
  const directory = await folderWith(files);
  git(directory, "init -q");
  git(directory, "add -A");
  return directory;
}

async function write(directory: string, name: string, text: string): Promise<void> {
  await mkdir(dirname(join(directory, name)), { recursive: true });
  await writeFile(join(directory, name), text);
}

/** Translates a project, and returns the swarm as a deployment would leave it. */
async function deploy(directory: string, earlier?: DeployedResources, env: object = ENV) {
  const { sources, toSpec, volumes, hazards } = await translateWithGit(
    createDeployment({} as Client, "shop", { env: { ...env } }),
    await loadProject({ directory }),
    earlier ?? { services: [], volumes: [] },
  );
  const { Services } = toSpec(new Map(sources.map((source) => [source, "a"])));
  const all = [...hazards, ...volumes.flatMap(({ changeHazard }) => changeHazard ?? [])];
  return {
    services: Services.map(({ Spec }) => Spec),
    volumes: volumes.map(({ name }) => ({ Name: name })),
    kind: volumes.length > 0 ? "volume" : "files",
    codes: all.map(({ Code }) => Code),
  };
}

const MIGRATION = { "db/migrations/1.sql": "create" };
const MIXED = { ...composeOf("./db:/db"), ...MIGRATION, ".gitignore": "*.db", "db/a.db": "rows" };
const LEFT = ["files-left-behind"];

test.each<[string, Files, string]>([
  ["./db:/db", MIGRATION, "files"],
  ["./db:/var/lib/app/sql", MIGRATION, "files"],
  ["./db:/db", { ...MIGRATION, ".gitignore": ".DS_Store", "db/.DS_Store": "" }, "files"],
  ["./db:/db", { "db/README.md": "", "db/a/.gitkeep": "", "db/b/.gitignore": "*" }, "volume"],
  ["./store:/store", { "store/README.md": "" }, "volume"],
  ["./db:/db", { ".gitignore": "db", "db/rows": "" }, "volume"],
  ["./db:/db", MIXED, "volume"],
  ["./db:/db", { "db/seed": "", "db/.gitignore": "*\n!seed" }, "volume"],
  ["./db:/db", { "db/sample.sqlite": "" }, "volume"],
  ["./db:/var/lib/grafana", MIGRATION, "volume"],
  ["./uploads:/a", { "uploads/default.png": "" }, "volume"],
])("in a repository, %s with %j becomes %s", async (mount, files, kind) => {
  const directory = await repositoryWith({ ...files, ...composeOf(mount) });
  expect(await deploy(directory)).toMatchObject({ kind, codes: [] });
});

test("a tracked folder is code in a subfolder of a shallow clone, and as a submodule", async () => {
  const library = await repositoryWith({ "1.sql": "" });
  git(library, "commit -qm a");
  const files = {
    ...composeOf("./db:/db"),
    "a/compose.yaml": composeOf("./db:/db")["compose.yaml"]!,
  };
  const origin = await repositoryWith({ ...files, "a/db/1.sql": "" });
  git(origin, `submodule add -q ${library} db`);
  git(origin, "commit -qm a");
  const clone = await folderWith();
  git(clone, `clone -q --depth=1 file://${origin} .`);
  for (const directory of [origin, join(clone, "a"), clone]) {
    expect((await deploy(directory)).kind, directory).toBe("files");
  }
});

test.each<[string, (directory: string) => Promise<void>]>([
  ["changed", (directory) => write(directory, "db/migrations/1.sql", "CREATE")],
  ["added", (directory) => write(directory, "db/migrations/2.sql", "")],
  ["deleted", (directory) => rm(join(directory, "db"), { recursive: true })],
])("a file that is %s in the folder of a volume is a hazard, once", async (_, change) => {
  const directory = await repositoryWith(MIXED);
  const first = await deploy(directory);
  await write(directory, "db/a.db", "newer rows");
  expect(await deploy(directory, first)).toEqual(first);
  await change(directory);
  const second = await deploy(directory, first);
  expect(second).toMatchObject({ kind: "volume", codes: LEFT });
  expect((await deploy(directory, second)).codes).toEqual([]);
});

test("a laptop, and CI with an archive or without the program, agree on what has changed", async () => {
  const laptop = await repositoryWith(MIXED);
  await write(laptop, "db/notes", "never added");
  const first = await deploy(laptop);
  const archive = await folderWith({ ...composeOf("./db:/db"), ...MIGRATION });
  const withoutGit = { PATH: archive };
  for (const env of [ENV, withoutGit]) expect(await deploy(archive, first, env)).toEqual(first);
  await rm(join(laptop, "db/notes"));
  expect((await deploy(laptop, await deploy(archive))).codes).toEqual([]);
  await write(archive, "db/migrations/2.sql", "");
  expect((await deploy(archive, first, withoutGit)).codes).toEqual(LEFT);
});

test("a repository that ignores the whole project hides no change", async () => {
  const directory = join(await repositoryWith({ ".gitignore": "tmp" }), "tmp");
  await cp(await folderWith({ ...composeOf("./db:/db"), ...MIGRATION }), directory, {
    recursive: true,
  });
  const first = await deploy(directory);
  await write(directory, "db/migrations/2.sql", "");
  expect((await deploy(directory, first)).codes).toEqual(LEFT);
});

test.each([
  ["./a.db:/a.db", "", "", LEFT],
  ["./a.db:/a.db", "a.db", "", []],
  ["./a.db:/a.db", "", "x-folders: { ./a.db: volume }", []],
  ["./data:/data", "", "", LEFT],
  ["./data:/data", "data", "", []],
  ["./data:/data", "", "x-folders: { ./data: volume }", []],
])("a change of %s, with %j ignored and %j, gives %j", async (mount, ignored, rest, codes) => {
  const files = { ...composeOf(mount, rest), ".gitignore": ignored, "a.db": "rows" };
  const directory = await repositoryWith(files);
  const first = await deploy(directory);
  for (const name of ["a.db", "data/rows"]) await write(directory, name, "ROWS");
  expect(await deploy(directory, first)).toMatchObject({ kind: "volume", codes });
});

test("a volume without a record stays, and is compared by the time of its data", async () => {
  const directory = await repositoryWith({ ...composeOf("./db:/db"), ...MIGRATION });
  const guessed = await deploy(directory, undefined, { PATH: directory });
  const filled = (offsetMs: number): DeployedResources => ({
    services: guessed.services.map((spec) => ({ ...spec, Labels: {} })),
    volumes: [{ ...guessed.volumes[0]!, Since: new Date(Date.now() + offsetMs).toISOString() }],
  });
  const hourMs = 3_600_000;
  expect(await deploy(directory, filled(hourMs))).toMatchObject({ kind: "volume", codes: [] });
  expect(await deploy(directory, filled(-hourMs))).toMatchObject({ kind: "volume", codes: LEFT });
  const chosen = composeOf("./db:/db", "x-folders: { ./db: files }")["compose.yaml"]!;
  await write(directory, "compose.yaml", chosen);
  const next = await deploy(directory, filled(-hourMs));
  expect(next).toMatchObject({ kind: "files", codes: ["data-replaced"] });
});
