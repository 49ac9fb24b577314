import { copyFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { folderWith } from "../../../../packages/deploy/test/shipping.ts";
import { TIMEOUT_MS, useLocalNode } from "./local-node.ts";

const { cli } = useLocalNode();

const COMPOSE = "name: shop\nservices: { web: { image: process, build: ., command: run } }";

async function setup(files: Readonly<Record<string, string>> = {}) {
  const project = await folderWith({ "compose.yaml": COMPOSE, ...files });
  const HOME = await folderWith();
  const run = async (line: string, env = { HOME }) => {
    let stderr = "";
    const stdout = await cli(line.replaceAll("./", `${project}/`), env, {
      err: (text) => (stderr += text),
    });
    return { stdout, stderr };
  };
  const hazards = async (env?: { HOME: string }): Promise<string> => {
    const { stdout } = await run("deploy -f ./compose.yaml --dry-run --json", env);
    const { Hazards } = JSON.parse(stdout) as { Hazards: { Message: string }[] };
    return Hazards.map(({ Message }) => Message).join("\n");
  };
  return { project, HOME, run, hazards };
}

test(
  "a deployment names each file that a command has read as a secret",
  { timeout: TIMEOUT_MS },
  async () => {
    const commands = {
      secret: "secret create a ./secret",
      variables: "env import -p other ./variables",
      webhook: "alert set @./webhook",
      eab: "certificate authority set nowhere --eab-id a --eab-key-file ./eab",
      root: "ca rotate --ca-key ./root",
      bucket: "offsite ls s3://a --endpoint nowhere --credentials-file ./bucket",
      config: "config create a ./config",
    };
    const { run, hazards } = await setup(
      Object.fromEntries(Object.keys(commands).map((name) => [name, "A=1"])),
    );
    expect(await hazards()).not.toContain("secret files");
    // A file counts even if its content is refused.
    for (const line of Object.values(commands)) await run(line).catch(() => undefined);
    const named = (await hazards()).match(/\w+(?= \(used as a secret before\))/g);
    expect(named?.sort()).toEqual(["bucket", "eab", "root", "secret", "variables", "webhook"]);
  },
);

test(
  "another user's deployment names the files that hold the output of our commands",
  { timeout: TIMEOUT_MS },
  async () => {
    const { project, run, hazards } = await setup();
    await run("backup ./a --key-file ./b");
    const outputs = { c: "join-token worker", d: "autolock on" };
    for (const [name, line] of Object.entries(outputs)) {
      await writeFile(join(project, name), (await run(line)).stdout);
    }
    await copyFile(join(import.meta.dirname, "../fixtures/8d65ee9/ci.credentials"), `${project}/e`);
    expect(await hazards({ HOME: await folderWith() })).toContain(
      "a (a backup), b (a backup key or unlock key), c (a join token), d (a backup key or unlock key), e (a user's credentials).",
    );
  },
);

test("a key that is created in a project has a warning", { timeout: TIMEOUT_MS }, async () => {
  const { HOME, run } = await setup({ "keys/.keep": "" });
  const inside = await run(`backup ${HOME}/a --key-file ./keys/key`);
  expect(inside.stderr.match(/Warning: .*/g)).toEqual([
    expect.stringContaining("keys/key is in the folder of a Compose project"),
  ]);
  expect((await run(`backup ${HOME}/b --key-file ${HOME}/key`)).stderr).not.toContain("Warning");
});
