import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createProgram } from "../../../src/cli/program.ts";

const ROOT = join(import.meta.dirname, "../../../../..");
const EXAMPLE = join(ROOT, "examples/from-traefik/compose.yaml");

async function run(...files: string[]) {
  const printed = { out: "", err: "" };
  const program = createProgram({
    out: (text) => (printed.out += text),
    err: (text) => (printed.err += text),
    env: {},
    signal: new AbortController().signal,
  });
  const words = ["route", "from-traefik", "--no-stored", ...files.flatMap((file) => ["-f", file])];
  const failure = await program.parseAsync(words, { from: "user" }).then(() => undefined, String);
  return { ...printed, failure };
}

it("route from-traefik prints the file that the recipe shows", async () => {
  const page = await readFile(join(ROOT, "docs/recipes/TRAEFIK.md"), "utf8");
  const { out, err, failure } = await run(EXAMPLE);
  expect(out.replace(/^#.*\n+/, "")).toBe(/^```yaml\n([^`]+)/m.exec(page)![1]);
  expect([err, failure]).toEqual(["", undefined]);
});

it("route from-traefik prints the file, and fails, if it needs an edit", async () => {
  const folder = await mkdtemp(join(tmpdir(), "from-traefik-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "login.yaml");
  await writeFile(
    file,
    "services: {web: {labels: [traefik.http.routers.web.middlewares=sso@file]}}",
  );
  const { out, err, failure } = await run(EXAMPLE, file);
  expect(out).toContain("allow: 0.0.0.0/32");
  expect(err).toMatch(/^TO DO: .*login.yaml:1: .* sso@file .* refuses all requests/);
  expect(failure).toContain("Go through each TO DO");
});
