import { expect, test } from "vitest";
import { createHostSystem } from "../src/system.ts";

test.for([
  ["ENOENT", "waggle-no-such-program"],
  ["ENOTDIR", `${process.execPath}/ip`],
] as const)("a program that cannot start gives a result with %s", async ([code, program]) => {
  const { exitCode, errors } = await createHostSystem().run(program, []);
  expect(exitCode).toBeUndefined();
  expect(errors).toContain(code);
});
