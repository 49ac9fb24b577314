import { loadVariables } from "@waggle/compose";
import { expect, test } from "vitest";
import { folderWith } from "../../../../packages/deploy/test/shipping.ts";
import { valuesToImport } from "../../src/deploy/import-variables.ts";

const RAW = "env_file: [{ path: .env, format: raw }]";

async function importOf(dotEnv: string, keys: string): Promise<string | undefined> {
  const directory = await folderWith({
    "compose.yaml": `services: { web: { image: web, ${keys} } }\nsecrets: { key: { environment: A } }`,
    ".env": dotEnv,
  });
  const options = { directory, name: "shop", env: {} };
  const { values } = await loadVariables(".env", options);
  return (await valuesToImport(values, options)).get("A");
}

test.each([
  ["A=$B\nB=later", "env_file: .env", "later"],
  ["A=${COMPOSE_PROJECT_NAME}_db", "env_file: .env", "shop_db"],
  ["A=$HOST", "env_file: .env, environment: [HOST=db]", "db"],
  ['A="pa$word"', RAW, '"pa$word"'],
  ["A=a", "env_file: missing.env", "a"],
])("%j with %s is stored as the service gets it", async (dotEnv, keys, value) => {
  expect(await importOf(dotEnv, keys)).toBe(value);
});

test.each([
  ["environment: [B=$A]", "web.environment.B"],
  ["command: $A", "web.command"],
  ["secrets: [key]", "secrets.key"],
])("a line with a second value in %s is refused", async (keys, path) => {
  await expect(importOf("A=pa$word", `${RAW}, ${keys}`)).rejects.toThrow(`would change ${path}`);
});
