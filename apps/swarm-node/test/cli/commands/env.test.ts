import { mkdir, rm, writeFile } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import { TIMEOUT_MS, useLocalNode } from "../local-node.ts";

const { cli, pathOf } = useLocalNode();

const PROJECT = `
services:
  web: { image: process, command: "sleep \${TIME:?}", scale: 0, environment: [MAIL], secrets: [key] }
secrets: { key: { environment: KEY } }`;

/** A project whose `.env` was imported, and then deleted. Resolves to a `cli` for it. */
async function setup(name: string): Promise<typeof cli> {
  const dotEnv = pathOf(`${name}/.env`);
  await mkdir(pathOf(name));
  await writeFile(pathOf(`${name}/compose.yaml`), PROJECT);
  await writeFile(dotEnv, "TIME=99\nMAIL='hunter2 $x'\nKEY=hunter2");
  const run: typeof cli = (line, ...rest) =>
    cli(`--project-directory ${pathOf(name)} ${line}`, ...rest);
  await run(`env import ${dotEnv}`);
  await rm(dotEnv);
  return run;
}

describe("stored variables", { timeout: TIMEOUT_MS }, () => {
  test("are deployed, are shown only by name, and outlast their stack", async () => {
    const run = await setup("shop");
    await run("deploy --yes");
    expect(await run("service inspect web")).toContain('"MAIL=hunter2 $x"');
    expect(await run("stack config")).toContain("99");
    await expect(run("stack config --no-stored")).rejects.toThrow("TIME needs a value");
    await expect(run("deploy --dry-run -p staging")).rejects.toThrow("TIME needs a value");
    const plan = await run("deploy --dry-run", { KEY: "" });
    expect(plan).toContain("KEY: the shell overrides the stored value with an empty one");
    expect(plan).toContain("secret shop_key becomes empty");
    await run("stack rm shop");
    const list = await run("env ls --json");
    expect(JSON.parse(list)).toMatchObject([{ Name: "KEY" }, { Name: "MAIL" }, { Name: "TIME" }]);
    expect(plan + list).not.toContain("hunter2");
    await run("env rm --all -p shop");
    expect(await run("env ls --json")).toBe("[]\n");
  });

  test("that a colleague changes during a deployment end it", async () => {
    const run = await setup("blog");
    const confirm = () => run("env set KEY=a=b").then(() => true);
    await expect(run("deploy", {}, { confirm })).rejects.toThrow("KEY. Nothing was deployed");
  });

  test("stay as they are after a mistake", async () => {
    const run = await setup("wiki");
    const before = await run("env ls --json");
    const file = pathOf("staging.env");
    await writeFile(file, "COMPOSE_PROJECT_NAME=staging\nKEY=other");
    const io = { confirm: () => Promise.resolve(false) };
    await expect(run(`env import -p wiki ${file}`, {}, io)).rejects.toThrow("the answer was no");
    for (const line of ["set KEY=a b", "rm KEY TYPO", "rm", "rm --all", `import ${file}`]) {
      await expect(run(`env ${line}`)).rejects.toThrow("Nothing changed");
    }
    expect(await run("env ls --json")).toBe(before);
  });

  test("are limited in number, and the error says so", async () => {
    const file = pathOf("many.env");
    await writeFile(file, Array.from({ length: 1_001 }, (_, at) => `V${at}=1\n`).join(""));
    await expect(cli(`env import -p many ${file}`)).rejects.toThrow(
      /at most 1000 variables.*Nothing changed/,
    );
  });
});
