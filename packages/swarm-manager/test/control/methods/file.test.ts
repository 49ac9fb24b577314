import type { FileContent, ServiceSpec } from "@waggle/swarm-state";
import { beforeEach, expect, test } from "vitest";
import type { ControlApi } from "../../../src/index.ts";
import { openControl, refused } from "../../support/control.ts";
import { serviceSpec } from "../../support/samples.ts";

let api: ControlApi;

beforeEach(() => {
  ({ api } = openControl());
});

const content = (name: string, change: Partial<FileContent> = {}): FileContent => ({
  name,
  labels: {},
  data: btoa("swordfish"),
  ...change,
});

const using = (id: string, name: string, target = name): ServiceSpec => {
  const spec = serviceSpec("web");
  const secrets = [{ id, name, file: { name: target, uid: "0", gid: "0", mode: 0o444 } }];
  return {
    ...spec,
    task: { ...spec.task, container: { ...spec.task.container, secrets } },
  };
};

test("the data of a secret is never shown, that of a config is", async () => {
  const secret = await api.createSecret({ spec: content("db") });
  const config = await api.createConfig({ spec: content("db") });
  expect([secret.spec.data, (await api.getSecret(secret.id)).spec.data]).toEqual(["", ""]);
  expect((await api.listSecrets())[0]?.spec.data).toBe("");
  expect([config.spec.data, (await api.getConfig(config.id)).spec.data]).toEqual([
    btoa("swordfish"),
    btoa("swordfish"),
  ]);
});

test("only labels can change", async () => {
  const { id, version } = await api.createSecret({ spec: content("db") });
  const update = (spec: FileContent) => api.updateSecret({ id, version, spec });
  const refusal = "invalid-argument: only updates to Labels are allowed";
  expect(await refused(update(content("other")))).toBe(refusal);
  expect(await refused(update(content("db", { data: btoa("x") })))).toBe(refusal);
  expect((await update(content("db", { data: "", labels: { a: "b" } }))).spec.labels).toEqual({
    a: "b",
  });
});

test("a secret in use cannot be removed", async () => {
  const { id } = await api.createSecret({ spec: content("db") });
  const service = await api.createService({ spec: using(id, "db") });
  expect(await refused(api.removeSecret({ id }))).toBe(
    "invalid-argument: secret 'db' is in use by the following service: web",
  );
  await api.removeService({ id: service.id });
  await api.removeSecret({ id });
  expect(await refused(api.createService({ spec: using(id, "db") }))).toBe(
    "invalid-argument: secret not found: db",
  );
});

test.each([
  [content(""), "name must be provided"],
  [content("a b"), "invalid name, only 64"],
  [content("a", { data: "" }), "secret data must be larger than 0 and less than 512000 bytes"],
  [content("a", { data: "A".repeat(682_668) }), "secret data must be larger than 0 and less"],
  [content("a", { data: "ä" }), "secret data must be base64"],
])("an invalid secret is refused", async (spec, message) => {
  expect(await refused(api.createSecret({ spec }))).toMatch(message);
});

test("names are unique among their kind", async () => {
  await api.createSecret({ spec: content("db") });
  expect(await refused(api.createSecret({ spec: content("DB") }))).toBe(
    "already-exists: secret DB already exists",
  );
});
