import { expect, test } from "vitest";
import { executorFor } from "../../src/swarm/objects/executors.ts";

test("only the image name process, with or without its tag, needs no engine", () => {
  expect(["process", "process:latest"].map(executorFor)).toEqual(["process", "process"]);
  for (const image of ["nginx", "process:1", "example.com/process", "", "processes"]) {
    expect(executorFor(image)).toBe("docker");
  }
});
