import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { PartOptions, Report } from "./figures.ts";
import { type Comparison, FACTOR, renderRanking } from "./growth/ranking.ts";
import type { Step, Subject } from "./growth/subject.ts";

export function missingForGrowth(): string | undefined {
  return process.platform === "linux" ? undefined : "it needs Linux";
}

/** Runs each subject at its usual size and at ten times that, and ranks the steps by growth. */
export async function measureGrowth(options: PartOptions): Promise<Report> {
  const comparisons: Comparison[] = [];
  for (const { name, unit, size: usualSize, missing } of await selectSubjects(options.subjects)) {
    const reason = missing?.();
    if (reason !== undefined) {
      console.error(`skipped ${name}: ${reason}`);
      continue;
    }
    const size = options.isQuick ? Math.ceil(usualSize / FACTOR) : usualSize;
    options.say(`${name}: ${size} and ${FACTOR * size} ${unit}`);
    const smallSteps = await runSubject(name, size);
    const largeSteps = await runSubject(name, FACTOR * size);
    for (const small of smallSteps) {
      const large = largeSteps.find((step) => step.name === small.name);
      if (large === undefined) throw new Error(`${name} has measured "${small.name}" only once`);
      comparisons.push({ subject: { name, unit, size }, small, large });
    }
  }
  return { rows: renderRanking(comparisons), json: { growth: comparisons } };
}

async function selectSubjects(names: readonly string[] | undefined): Promise<readonly Subject[]> {
  const { subjects } = await import("./growth/subjects.ts");
  const known = subjects.map(({ name }) => name);
  const unknown = names?.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new RangeError(`--subjects does not know "${unknown}", only ${known.join(", ")}`);
  }
  return subjects.filter(({ name }) => names?.includes(name) ?? true);
}

/** Uses a new process, so that neither size profits from the other's heap or compiled code. */
async function runSubject(name: string, size: number): Promise<Step[]> {
  const child = fork(join(import.meta.dirname, "growth/run.ts"), [name, String(size)], {
    execArgv: [...process.execArgv, "--expose-gc"],
  });
  const steps: Step[] = [];
  child.on("message", (step) => steps.push(step as Step));
  await once(child, "close");
  if (child.exitCode !== 0) throw new Error(`${name} has failed at a size of ${size}`);
  return steps;
}
