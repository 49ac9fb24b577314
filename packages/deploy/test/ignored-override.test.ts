import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { Client } from "@waggle/client";
import { type LoadOptions, loadProject } from "@waggle/compose";
import { expect, test } from "vitest";
import { ignoredOverrideHazards } from "../src/ignored-override.ts";
import { deployProject, shipService } from "../src/index.ts";
import { folderWith } from "./shipping.ts";

const OVERRIDE = "docker-compose.override.yml";

async function setup(ignored: string, git = "git init -q && git add .") {
  const root = await folderWith({
    ".gitignore": ignored,
    "shop/compose.yaml": "services: { db: { image: db } }",
    [`shop/${OVERRIDE}`]: 'services: { db: { ports: ["5432:5432"] } }',
  });
  const env = { HOME: root, PATH: process.env["PATH"] };
  execFileSync("sh", ["-c", git], { cwd: root, env });
  const load = (options?: Partial<LoadOptions>) =>
    loadProject({ directory: join(root, "shop"), ...options });
  const hazards = async (options?: Partial<LoadOptions>) =>
    ignoredOverrideHazards({ env, signal: new AbortController().signal }, await load(options));
  return { env, load, hazards };
}

test("an override file that Git ignores stops before any request, until the user names the files", async () => {
  const { env, load, hazards } = await setup("*.override.*");
  const [client, project] = [{} as Client, await load()];
  const refusal = "--accept ignored-override";
  await expect(deployProject(client, project, { env })).rejects.toThrow(refusal);
  await expect(shipService(client, project, "shop_db", { env })).rejects.toThrow(refusal);
  expect((await hazards())[0]?.Message).toContain(`--file compose.yaml --file ${OVERRIDE}`);
  expect(await hazards({ files: ["compose.yaml", OVERRIDE] })).toEqual([]);
  expect(await hazards({ storedEnv: { COMPOSE_FILE: `compose.yaml:${OVERRIDE}` } })).toEqual([]);
});

test.each([
  ["Git does not ignore it", "", "git init -q"],
  ["Git tracks it all the same", OVERRIDE, "git init -q && git add -f ."],
  ["another's repository ignores the whole project", "shop", undefined],
  ["there is no repository", OVERRIDE, "true"],
])("an override file is no hazard if %s", async (_, ignored, git) => {
  expect(await (await setup(ignored, git)).hazards()).toEqual([]);
});
