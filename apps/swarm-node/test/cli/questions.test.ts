import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";

const SOURCE = new URL("../../src/cli/run-program.ts", import.meta.url);
const PROGRAM = `
  const { confirm } = await import("${SOURCE.href}");
  const { signal } = new AbortController();
  for (const name of ["Edit?", "Accept?", "Apply?"]) console.log(await confirm(name, signal));`;

test("a program waits for each answer, and then ends although its input is open", async () => {
  const options = ["--conditions=@waggle/source", "--input-type=module"];
  const child = spawn(process.execPath, [...options, "-e", PROGRAM]);
  const answers = ["y\n", "no\n", "YES\n"];
  child.stderr.on("data", () => child.stdin.write(answers.shift() ?? ""));
  const [output] = await Promise.all([text(child.stdout), once(child, "exit")]);
  expect([output, child.exitCode]).toEqual(["true\nfalse\ntrue\n", 0]);
});
