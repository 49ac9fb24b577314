import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readFileSync, writeSync } from "node:fs";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadProject } from "@waggle/compose";
import { expect, test } from "vitest";
import { withMaskedBuilds } from "../../src/deploy/masking.ts";

const COMPOSE = `
name: shop
services: { web: { build: ., secrets: [stored, piped] } }
secrets: { stored: { file: stored }, piped: { file: piped } }
`;

test("a secret's file is masked in a build's output, and a pipe is left for the deployment", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "masking-"));
  const directory = folder.path;
  await writeFile(join(directory, "compose.yaml"), COMPOSE);
  await writeFile(join(directory, "stored"), "Tr0ub4dor-3\n");
  execFileSync("mkfifo", [join(directory, "piped")]);
  const project = { ...(await loadProject({ directory })), storedEnv: {} };
  // The open reader keeps the content after the writer has left.
  const reader = openSync(join(directory, "piped"), constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = openSync(join(directory, "piped"), "w");
  writeSync(writer, "only once");
  closeSync(writer);

  const event = { type: "build-progress", source: "web", line: "got Tr0ub4dor-3" } as const;
  const masked = await withMaskedBuilds(project, (mask) => Promise.resolve(mask(event)));
  expect(JSON.stringify(masked)).toMatch(/"got (?!Tr0ub4dor)/);
  expect(readFileSync(reader, "utf8")).toBe("only once");
  closeSync(reader);
});
