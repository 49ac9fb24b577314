// `npm test`: runs the checks of the repository, and prints the totals. `npm test -- NAME…` runs only these stages.
import { execFileSync, spawn } from "node:child_process";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { findMissing, isCi, NEEDS } from "./needs.ts";
import { readTestReport } from "./test-report.ts";
import { root, type Stage, steps } from "./test-stages.ts";
import { type Outcome, summarize } from "./test-summary.ts";

/** Last lines of a failed stage that the summary repeats if there is no failed test to name. */
const LAST_LINES = 40;
const OUTPUT_AFTER_EXIT_MS = 5_000;
/** Most stages use more than one core. */
const LISTS_AT_ONCE = 2;

const PROGRAM = join(root, ".cache/program");

const env = {
  ...process.env,
  DO_NOT_TRACK: "1",
  TEST_MISSING: findMissing(NEEDS)
    .map(({ name }) => name)
    .join(),
};

/** It starts faster than the sources. Nodes run a copy, because other stages delete and build the original. */
function buildProgram(): void {
  const app = join(root, "apps/swarm-node");
  execFileSync(process.execPath, [join(app, "bundler/bundle.mjs")], { stdio: "inherit" });
  rmSync(PROGRAM, { recursive: true, force: true });
  for (const name of ["bin", "bundle", "package.json"])
    cpSync(join(app, name), join(PROGRAM, name), { recursive: true });
}

/** Prints the output at once, or at the end if another stage runs at the same time. */
async function run({ name, command, startsNodes = false }: Stage, isAlone: boolean) {
  console.log(`\n── ${name}: ${command}`);
  const chunks: Buffer[] = [];
  const code = await new Promise<number>((done) => {
    const child = spawn(command, {
      cwd: root,
      env: startsNodes ? { ...env, WAGGLE_BUILT_PROGRAM: join(PROGRAM, "bundle/main.js") } : env,
      shell: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        if (isAlone) process.stdout.write(chunk);
      });
      // A process that a failed stage left behind may keep the pipes open.
      child.on("exit", () => setTimeout(() => stream.destroy(), OUTPUT_AFTER_EXIT_MS).unref());
    }
    child.on("error", () => done(127));
    child.on("close", (status) => done(status ?? 1));
  });
  const output = Buffer.concat(chunks).toString().trimEnd();
  if (!isAlone) console.log(`\n── output of ${name}\n${output}`);
  return { code, output };
}

async function runStage(stage: Stage, isAlone: boolean): Promise<Outcome> {
  const { name, needs = [] } = stage;
  if (findMissing(needs).length > 0)
    return { name, passed: 0, skipped: 1, failures: [], missing: findMissing(needs), seconds: 0 };
  const files = stage.reports?.map((file) => join(root, file)) ?? [];
  // turbo restores the report of a cached task.
  for (const file of files) rmSync(file, { force: true });
  const startedAt = performance.now();
  const { code, output } = await run(stage, isAlone);
  const seconds = (performance.now() - startedAt) / 1000;

  const reports = files.flatMap((file) => readTestReport(file) ?? []);
  const failures = reports.flatMap((report) => report.failures);
  const skipped = reports.flatMap((report) => report.skipped);
  const missing = findMissing(skipped.flat());
  if (code !== 0 && failures.length === 0 && !(isCi && missing.length > 0)) {
    const error = output.split("\n").slice(-LAST_LINES).join("\n");
    failures.push({ name: `exit code ${code}`, error });
  }
  const passed =
    files.length === 0 ? Number(code === 0) : reports.reduce((sum, one) => sum + one.passed, 0);
  return { name, passed, skipped: skipped.length, failures, missing, seconds };
}

/** A further list begins when an earlier one has ended. */
async function runLists(lists: readonly (readonly Stage[])[]): Promise<Outcome[]> {
  const outcomes = new Map<Stage, Outcome>();
  const waiting = lists.values();
  const work = async (): Promise<void> => {
    for (const stages of waiting)
      for (const stage of stages) outcomes.set(stage, await runStage(stage, lists.length === 1));
  };
  await Promise.all(Array.from({ length: LISTS_AT_ONCE }, work));
  return lists.flat().flatMap((stage) => outcomes.get(stage) ?? []);
}

const wanted = process.argv.slice(2);
const names = steps.flat(2).map(({ name }) => name);
const unknown = wanted.filter((name) => !names.includes(name));
if (unknown.length > 0) {
  console.error(`no such stage: ${unknown.join(", ")}; there are ${names.join(", ")}`);
  process.exit(2);
}
const isAsked = ({ name, isLong = false }: Stage): boolean =>
  wanted.length > 0 ? wanted.includes(name) : !isLong || isCi;

if (steps.flat(2).some((stage) => stage.startsNodes === true && isAsked(stage))) buildProgram();
const outcomes: Outcome[] = [];
for (const step of steps) {
  const lists = step.map((stages) => stages.filter(isAsked)).filter(({ length }) => length > 0);
  outcomes.push(...(await runLists(lists)));
}
const { text, failed } = summarize(outcomes, { isCi });
console.log(text);
process.exitCode = failed === 0 ? 0 : 1;
