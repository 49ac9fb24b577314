import { join } from "node:path";
import { expect, test } from "vitest";
import { problemsOfFile, problemsOfImport } from "../layer-rule.ts";

const inAgent = (file: string): string =>
  join(import.meta.dirname, "../../packages/swarm-agent/src", file);

test.each([
  ["docker/copies/copy-store.ts", "../volumes/tar.ts"],
  ["docker/copies/copy-store.ts", "./records.ts"],
  ["docker/copies/copy-store.ts", "../../system/files.ts"],
  ["docker/executor.ts", "../errors.ts"],
  ["base/waits.ts", "node:fs"],
])("%s may import %s", (file, source) => {
  expect(problemsOfImport(inAgent(file), source)).toEqual([]);
});

test.each([
  ["docker/volumes/tar.ts", "../copies/store.ts", "volumes may not import copies"],
  ["docker/copies/pause.ts", "../../process/limits.ts", "docker may not import process"],
  ["process/executor.ts", "../docker/limits.ts", "process may not import docker"],
  ["system/files.ts", "../worker/worker.ts", "system may not import worker"],
])("%s may not import %s", (file, source, problem) => {
  expect(problemsOfImport(inAgent(file), source)).toEqual([expect.stringContaining(problem)]);
});

test("a new folder needs a layer, also inside another layer", () => {
  expect(problemsOfFile(inAgent("docker/volumes/new.ts"))).toEqual([]);
  expect(problemsOfFile(inAgent("docker/new/file.ts"))).toEqual([
    expect.stringContaining("new/file.ts belongs to no layer"),
  ]);
});
