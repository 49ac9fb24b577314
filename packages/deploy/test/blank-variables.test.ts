import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { FileJson } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { expect, test } from "vitest";
import { blankVariableHazards } from "../src/blank-variables.ts";

async function read(keys: string, env: Record<string, string>) {
  await using folder = await mkdtempDisposable(join(tmpdir(), "waggle-blank-"));
  await writeFile(
    join(folder.path, "compose.yaml"),
    `services:\n  web:\n    image: a\n    ${keys}`,
  );
  await writeFile(join(folder.path, ".env"), "URL=redis://:${PW}@db");
  const project = await loadProject({ directory: folder.path, name: "shop", env });
  const { sources, toSpec } = await translateProject(project);
  return { project, spec: toSpec(new Map(sources.map((source) => [source, "a"]))) };
}

async function hazardsOf(keys: string, before: Record<string, string>, after: typeof before) {
  const [old, next] = [await read(keys, before), await read(keys, after)];
  const services = old.spec.Services.map(({ Spec }) => Spec);
  const inspect = (name: string) =>
    Promise.resolve({ Spec: old.spec.Configs?.find(({ Name }) => Name === name) } as FileJson);
  const hazards = await blankVariableHazards(
    next.project,
    { services, configs: { inspect } },
    next.spec,
  );
  return hazards.map(({ Message }) => Message);
}

test.each([
  ["environment: { DSN: 'postgres://app:${PW}@db' }", "the variable DSN"],
  ["environment: ['DSN=postgres://app:${PW:-}@db']", "the variable DSN"],
  ["environment: { DSN: '${URL}' }", "the variable DSN"],
  ['command: redis-server --requirepass "${PW}" --save 60', "the command"],
  ["command: [redis-server, --requirepass, '${PW}']", "the command"],
  ["configs: [a]\nconfigs: { a: { content: 'requirepass ${PW}' } }", "the config a"],
])("%s loses its password", async (keys, place) => {
  for (const env of [{}, { PW: "" }] as Record<string, string>[]) {
    expect(await hazardsOf(keys, { PW: "secret" }, env)).toEqual([
      expect.stringContaining(
        `PW is empty here, so a part would be missing from ${place} of shop_web`,
      ),
    ]);
  }
  expect(await hazardsOf(keys, {}, {})).toEqual([]);
  expect(await hazardsOf(keys, { PW: "secret" }, { PW: "sec" })).toEqual([]);
});

test("a variable that was always empty does not make another shorter value a hazard", async () => {
  const keys = "environment: { SMTP: '${SMTP}', HOST: 'mail${DOMAIN}', LOG: '${LOG}' }";
  expect(await hazardsOf(keys, { LOG: "debug,info" }, { LOG: "info" })).toEqual([]);
});
