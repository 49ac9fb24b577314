import { spawnSync } from "node:child_process";
import { beforeAll, describe, expect, test } from "vitest";
import { allowedPrograms } from "../allowed-programs.ts";

/** A copy from the time of loading, as modules and running nodes have one. */
const env = { ...process.env };
const isFound = (program: string): boolean =>
  spawnSync("sh", ["-c", `command -v ${program}`], { env }).status === 0;

test("a test without tags finds only the basic programs", () => {
  expect(["node", "npm", "git", "tar", "vitest"].filter((name) => !isFound(name))).toEqual([]);
  expect(["flock", "hostname", "curl", "perl"].filter(isFound)).toEqual([]);
});

describe("with a tag", { tags: ["hostname"] }, () => {
  let isFoundInHook = false;
  beforeAll(() => {
    isFoundInHook = isFound("hostname");
  });

  test("the hooks and the tests find its program", () => {
    expect([isFoundInHook, isFound("hostname"), isFound("flock")]).toEqual([true, true, false]);
  });

  test("a test adds its own tags", { tags: ["flock"] }, () => {
    expect([isFound("hostname"), isFound("flock")]).toEqual([true, true]);
  });
});

test("the programs of earlier tests are gone", () => {
  expect(["flock", "hostname"].filter(isFound)).toEqual([]);
});

test("a group allows the programs of its parts, and those that come with them", () => {
  const allowed = [...allowedPrograms(["engines"])];
  expect(allowed).toEqual(expect.arrayContaining(["dockerd", "docker-proxy", "ip", "bridge"]));
  expect(allowed).not.toContain("docker-registry");
});
