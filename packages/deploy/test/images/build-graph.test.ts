import { loadProject } from "@waggle/compose";
import { translateProject } from "@waggle/compose/stack";
import { expect, test } from "vitest";
import { loadBuildGraph, buildsIn } from "../../src/images/build-graph.ts";
import { folderWith } from "../shipping.ts";

const BASE = { build: { context: "base", tags: ["a.test/base:2"] }, image: "own/base" };

/** The names of the builds that the service `app` needs. */
async function buildsOf(Dockerfile: string, others: object): Promise<string> {
  const services = { app: { build: "." }, base: BASE, ...others };
  const directory = await folderWith({
    Dockerfile,
    "compose.yaml": JSON.stringify({ name: "shop", services }),
  });
  const { sources } = await translateProject(await loadProject({ directory }));
  const builds = sources.filter((source) => source.kind === "build");
  const graph = await loadBuildGraph(builds[0]!, builds);
  return buildsIn(graph)
    .map(({ source }) => source.name)
    .join(" ");
}

const withContext = (context: string) => ({ app: { build: { additional_contexts: [context] } } });

test.each([
  ["FROM own/base", {}],
  ["FROM docker.io/own/base:latest", {}],
  ["FROM scratch\nCOPY --from=a.test/base:2 / /", {}],
  ["ARG OWNER=own\nFROM ${BASE:-${OWNER:?}/base}", {}],
  ["FROM shop-base", { base: { build: "base" } }],
  ["FROM shop-twin", { base: { build: "base" }, twin: { build: "base" } }],
  ["FROM x", withContext("x=service:base")],
  ["FROM x", withContext("x=docker-image://own/base")],
  [
    "FROM x AS a\nRUN python <<END\nfrom os import path\nEND\nCOPY --from=own/base / /",
    { app: { build: { target: "a" } } },
  ],
])("%j with %j waits for the base", async (dockerfile, others) => {
  expect(await buildsOf(dockerfile, others)).toBe("shop_app shop_base");
});

test.each([
  ["FROM own/base:1", {}],
  [`FROM own/base@sha256:${"0".repeat(64)}`, {}],
  ["FROM own/base", withContext("own/base=folder")],
  ["FROM own/base", { app: { build: ".", image: "own/base" } }],
  ["FROM x AS a\nFROM own/base", { app: { build: { target: "a" } } }],
])("%j with %j needs no other build", async (dockerfile, others) => {
  expect(await buildsOf(dockerfile, others)).toBe("shop_app");
});

test("an image under another tag of a build is that build", async () => {
  expect(await buildsOf("", { app: { image: "a.test/base:2" } })).toBe("shop_app");
});

test("builds that need each other are refused", async () => {
  const base = { build: { dockerfile_inline: "FROM shop-app" } };
  await expect(buildsOf("FROM shop-base", { base })).rejects.toThrow(
    "shop_app → shop_base → shop_app",
  );
});
