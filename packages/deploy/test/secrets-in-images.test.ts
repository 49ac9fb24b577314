import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { Client } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { pack } from "tar-stream";
import { expect, test } from "vitest";
import { shipProject, translate } from "../src/deploy-project.ts";
import { createDeployment } from "../src/deployment.ts";
import type { ApplyOptions } from "../src/options.ts";
import { SecretGuard } from "../src/secret-files/guard.ts";
import { startEngine } from "./images/engine.ts";
import { createManager, folderWith } from "./shipping.ts";

type Files = Readonly<Record<string, string>>;

const ENV = "DB_PASSWORD=marker-of-the-database\n";
const TWO_STAGES = "FROM scratch\nCOPY . .\nFROM scratch\nCOPY --from=0 /out /";

function layerOf(files: Files): Promise<Buffer<ArrayBuffer>> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, content);
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

/** A project with a `.env`, and an Engine whose image has these layers. */
async function setup(layers: readonly Files[], files: Files = {}) {
  const directory = await folderWith({
    "compose.yaml": "name: shop\nservices: { web: { build: . } }",
    Dockerfile: TWO_STAGES,
    ".env": ENV,
    ...files,
  });
  const engine = await startEngine("compressed");
  engine.layers = await Promise.all(layers.map(layerOf));
  const home = await folderWith();
  const env = { HOME: home, PATH: home, ...engine.env };
  const manager = createManager();
  const none = { list: () => Promise.resolve([]) };
  const client = { ...manager.client, services: none, volumes: none } as unknown as Client;
  const ship = async (options: ApplyOptions = {}) => {
    const deployment = createDeployment(client, "shop", { env, ...options });
    const project = await translate(deployment, await loadProject({ directory }));
    return shipProject(deployment, project, new SecretGuard(deployment, project));
  };
  const refusal = (): Promise<unknown> => ship().catch((error: unknown) => error);
  return { directory, engine, ship, refusal, uploads: manager.uploads };
}

function naming(text: string): object {
  return { hazards: [{ Code: "secret-file", Message: expect.stringContaining(text) as string }] };
}

test.each<[string, Files[]]>([
  ["app/settings", [{ code: "a" }, { "app/settings": ENV }]],
  ["tmp/.env", [{ "tmp/.env": ENV }, { "tmp/.wh..env": "" }]],
  ["all", [{ all: `${"x".repeat(1024 * 1024 - 520)}${ENV}more` }]],
])("a secret file in /%s of a built image stops every upload", async (name, layers) => {
  const { refusal, uploads } = await setup(layers);
  const expected = naming(`.env (an environment file of the project, in /${name})`);
  expect([await refusal(), await refusal()]).toMatchObject([expected, expected]);
  expect(uploads).toEqual([]);
});

test("a file that only a build stage reads is fine, and the image is searched once", async () => {
  const { ship, engine, uploads } = await setup([{ code: "a", ".env.example": ENV }]);
  await ship();
  expect(uploads).not.toEqual([]);
  engine.saves = 0;
  await ship();
  expect(engine.saves).toBe(0);
});

test("an exception in .dockerignore allows the file", async () => {
  await (await setup([{ ".env": ENV }], { ".dockerignore": "!.env" })).ship();
});

test("an accepted image is uploaded only after the plan, and is not built again", async () => {
  const { ship, engine, uploads } = await setup([{ ".env": ENV }]);
  const { uploadRest } = await ship({ accept: ["secret-file"] });
  expect(uploads).toEqual([]);
  await uploadRest();
  expect([uploads.length, engine.builds]).toEqual([3, 1]);
});

test.each([
  ["before the build", "FROM scratch\nCOPY . .", 1],
  ["after the build", TWO_STAGES, 2],
])("the line for .dockerignore is offered %s", async (_, Dockerfile, builds) => {
  const files = { Dockerfile, ".dockerignore": "*.log" };
  const { directory, ship, engine, uploads } = await setup([{ ".env": ENV }], files);
  const questions: string[] = [];
  await ship({
    confirmRemedy: async (question) => {
      questions.push(question);
      engine.layers = [await layerOf({ code: "a" })];
      return true;
    },
  });
  expect(questions).toEqual(["Add the line `.env` to .dockerignore, and go on?"]);
  expect(await readFile(join(directory, ".dockerignore"), "utf8")).toBe("*.log\n.env\n");
  expect([uploads.length, engine.builds]).toEqual([3, builds]);
});

test("an edit that does not help is not repeated", async () => {
  const { ship, engine } = await setup([{ ".env": ENV }]);
  await expect(ship({ confirmRemedy: () => true })).rejects.toMatchObject(naming(".env"));
  expect(engine.builds).toBe(2);
});

test("an image that the user has built is searched for the project's secrets", async () => {
  const { refusal } = await setup([{ "app/copy": "hunter2" }], {
    "compose.yaml": `services: { web: { image: web, pull_policy: never, secrets: [a] } }
secrets: { a: { file: password } }`,
    password: "hunter2\n",
  });
  expect(await refusal()).toMatchObject(naming("password (a secret of the project, in /app/copy)"));
});
