import { execFileSync } from "node:child_process";
import { mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  currentContext,
  findContext,
  loadCredentials,
  type UserContext,
} from "../../src/contexts/store.ts";

// Each archive has `.config/waggle` of a user, as that release wrote it.
it.each(["15d8c81", "8d65ee9"])("a user's context of %s has its key", async (release) => {
  await using home = await mkdtempDisposable(join(tmpdir(), "waggle-contexts-"));
  const archive = join(import.meta.dirname, `../fixtures/user-${release}.tgz`);
  execFileSync("tar", ["-xzf", archive, "--no-same-owner", "-C", home.path]);
  const env = { HOME: home.path };
  const context = findContext(currentContext(env), env) as UserContext;
  expect(context.name).toBe("production");
  expect(JSON.stringify(context)).toContain("tls://");
  const key = await readFile(join(home.path, ".config/waggle/keys/production/key.pem"), "utf8");
  expect(Object.values(loadCredentials(context, env))).toContain(key);
});
