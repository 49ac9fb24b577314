import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { environmentOf, splitForShell } from "../../src/process/environment.ts";
import { testTask } from "../support/tasks.ts";

const node = { hostname: "host", os: "linux", architecture: "x64" };

function environment(env: readonly string[], own: Record<string, string> = {}): object {
  return environmentOf(testTask({}, { env }), node, own);
}

test("the spec's entries win, and a name without a value removes the variable", () => {
  const own = { HOME: "/home/a", LANG: "C", OTHER: "x" };
  const seen = environment(["HOME=/b", "LANG", "WAGGLE_TASK_SLOT=mine"], own);
  expect(seen).toMatchObject({ HOME: "/b", WAGGLE_TASK_SLOT: "mine" });
  expect(seen).not.toHaveProperty("LANG");
  expect(seen).not.toHaveProperty("OTHER");
});

test("there is always a PATH", () => {
  expect(environment([])).toHaveProperty("PATH", expect.stringContaining("/usr/bin"));
});

test.each(["=x", "", "A=\0"])("an invalid entry is refused: %j", (entry) => {
  expect(() => environment([entry])).toThrow("invalid environment variable");
});

test("names that a shell cannot hold reach the command, but not its arguments", () => {
  const { shell, prefix } = splitForShell({ A: "1", "a.b": "top secret", "3": "4" });
  expect(prefix.join(" ")).not.toContain("secret");
  const output = execFileSync(prefix[0]!, [...prefix.slice(1), "/usr/bin/env"], { env: shell });
  expect(String(output).split("\n")).toEqual(
    expect.arrayContaining(["A=1", "a.b=top secret", "3=4"]),
  );
  expect(String(output)).not.toContain("waggle");
  expect(splitForShell({ A: "1" }).prefix).toEqual([]);
});

test("assigned generic resources are named as in Docker, whatever the spec says", () => {
  const genericResources = [
    { kind: "Nvidia-GPU", count: 2, names: ["UUID1", "UUID2"] },
    { kind: "SSD", count: 3 },
  ];
  const task = testTask({ genericResources }, { env: ["DOCKER_RESOURCE_SSD=99"] });
  expect(environmentOf(task, node, {})).toMatchObject({
    "DOCKER_RESOURCE_NVIDIA-GPU": "UUID1,UUID2",
    DOCKER_RESOURCE_SSD: "3",
  });
});
