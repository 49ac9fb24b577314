import { expect, test } from "vitest";
import { findProject } from "../src/index.ts";
import { inMemory } from "./memory.ts";

test("finds the names of a project whose variables and files are missing", async () => {
  const files = {
    "compose.yaml": `
services: { web: { image: "\${IMAGE:?}", env_file: none.env } }
volumes: { data: , named: { name: "\${COMPOSE_PROJECT_NAME}-x" }, unset: { name: "\${A:?}" } }
networks: { proxy: { external: true } }`,
    "compose.override.yaml": "services: { debug: { profiles: [debug] } }",
    ".env": "COMPOSE_PROJECT_NAME=shop",
  };
  const project = await findProject(inMemory(files, { directory: "src" }));
  expect(project?.name).toBe("shop");
  expect([...(project?.services.keys() ?? [])]).toEqual(["web", "debug"]);
  expect(Object.fromEntries(project?.volumes ?? [])).toStrictEqual({
    data: undefined,
    named: "shop-x",
    unset: undefined,
  });
  expect(project?.networks.get("proxy")).toBe("proxy");
});

test("without a file, only a given name is a project", async () => {
  expect(await findProject(inMemory({}))).toBeUndefined();
  expect(await findProject(inMemory({}, { name: "shop" }))).toMatchObject({ name: "shop" });
  await expect(findProject(inMemory({}, { files: ["none.yaml"] }))).rejects.toThrow(
    "does not exist",
  );
});
