import { writeFileSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { currentContext, isContextError, withContext } from "../../src/contexts/index.ts";

const STORED = '{ "current": "production", "contexts": { "production": ["ssh://a", "ssh://b"] } }';

/** A user with this file of contexts. Their `ssh` records its arguments, and reaches no machine. */
async function createUser(stored = STORED): Promise<{ HOME: string; PATH: string }> {
  const home = await mkdtemp(join(tmpdir(), "waggle-contexts-"));
  onTestFinished(() => rm(home, { recursive: true }));
  await mkdir(join(home, ".config/waggle"), { recursive: true });
  await writeFile(join(home, ".config/waggle/contexts.json"), stored);
  const ssh = '#!/bin/sh\necho "$@" >>"$HOME/arguments"; echo "no route" >&2; exit 255';
  writeFileSync(join(home, "ssh"), ssh, { mode: 0o755 });
  return { HOME: home, PATH: home };
}

it("the current context is the stored one, unless a variable names another", async () => {
  const env = await createUser();
  expect(currentContext(env)).toBe("production");
  expect(currentContext({ ...env, WAGGLE_CREDENTIALS: "x" })).toBe("WAGGLE_CREDENTIALS");
  expect(currentContext({ ...env, WAGGLE_CONTEXT: "test" })).toBe("test");
});

it.each([
  ["staging", STORED, "not-found"],
  ["local", STORED, "invalid-argument"],
  ["ssh://-v", STORED, "invalid-argument"],
  ["production", "{", "unreadable"],
])("the context %s with the file %s is refused as %s", async (name, stored, code) => {
  const env = await createUser(stored);
  const error = await withContext(name, (client) => client.info(), { env }).catch(
    (thrown: unknown) => thrown,
  );
  expect(isContextError(error) && error.code).toBe(code);
});

it("a call fails with the reason for each machine, and ssh asks no question", async () => {
  const env = await createUser();
  await expect(withContext("production", (client) => client.info(), { env })).rejects.toMatchObject(
    {
      code: "unreachable",
      message: expect.stringMatching(/ssh:..a: .*no route.*\nssh:..b: .*no route/) as unknown,
    },
  );
  expect(await readFile(join(env.HOME, "arguments"), "utf8")).toContain("BatchMode=yes");
});
