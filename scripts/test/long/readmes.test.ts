import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findFiles } from "../../find-files.ts";
import { checkTypes, extractPrograms, type ReadmeProgram } from "../../readme-programs.ts";

const root = resolve(import.meta.dirname, "../../..");
const pages = findFiles(root, /^packages\/[^/]+\/(README|docs\/[^/]+)\.md$/).filter(
  // Not published. Its example is a test for this repository and starts Docker Engines.
  (page) => !page.startsWith("packages/test-hosts/"),
);
const NAMESPACE = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
const STORE_PROGRESS = /^[\d.:]+ (waits for|is ready|leads an incomplete|works normally).*\n/gmu;
const programs = ["README.md", ...pages].flatMap((page) => extractPrograms(join(root, page)));

// All programs run in one folder, as they do when a reader tries several of them.
const folder = mkdtempSync(join(tmpdir(), "waggle-readme-"));
afterAll(() => rmSync(folder, { recursive: true }));

describe("the programs in READMEs and docs", () => {
  let typeErrors: ReadonlyMap<string, string>;
  beforeAll(() => {
    typeErrors = checkTypes(programs.map(({ file }) => file));
  }, 240_000);

  test("compile", () => {
    const errors = programs.map(({ place, file }) => [place, typeErrors.get(file)]);
    expect(errors.filter(([, text]) => text !== "")).toEqual([]);
  });

  for (const program of programs.filter(({ needsContext }) => !needsContext)) {
    const tags = program.needsNamespace ? ["hosts"] : [];
    test(`${program.place} runs and prints the expected output`, { tags }, async () => {
      const { code, stdout, stderr } = await run(program);
      const errors = program.startsStore ? stderr.replaceAll(STORE_PROGRESS, "") : stderr;
      expect({ code, errors }).toEqual({ code: 0, errors: "" });
      if (program.prints.length > 0) expect(stdout.trim().split("\n")).toEqual(program.prints);
    });
  }
});

interface Result {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

async function run(program: ReadmeProgram): Promise<Result> {
  const { file, prints, needsSignal, needsNamespace } = program;
  const node = [process.execPath, "--conditions=@waggle/source", file];
  const [command, ...args] = needsNamespace ? [...NAMESPACE, ...node] : node;
  const env = { ...process.env, STORE_SECRET: "the secret of this test" };
  const child = spawn(command!, args, { cwd: folder, env, timeout: 30_000 });
  let stdout = "";
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => (stderr += chunk.toString()));
  child.stdout.on("data", (chunk: Buffer) => {
    stdout += chunk.toString();
    if (needsSignal && stdout.split("\n").length > prints.length) child.kill("SIGINT");
  });
  const code = await new Promise<number | null>((done) => child.on("close", done));
  return { code, stdout, stderr };
}
