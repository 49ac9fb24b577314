// Lets turbo run the tasks of some stages, and prints the totals of each.
import { delimiter } from "node:path";
import { CONDA_FOLDER, NEW_ENGINE_FOLDER } from "./check-folders.ts";
import { findMissing, isCi } from "./needs.ts";
import { runTasks, type TaskResult } from "./run-tasks.ts";
import { outcomeOf } from "./test-outcome.ts";
import type { Stage } from "./test-stages.ts";
import { type Outcome, summarize } from "./test-summary.ts";

/** Sets the exit code of the process. */
export async function runStages(stages: readonly Stage[]): Promise<void> {
  // `.ci/install` fills these folders.
  process.env["PATH"] = [NEW_ENGINE_FOLDER, CONDA_FOLDER, process.env["PATH"]].join(delimiter);
  // vitest-on-old-engine.sh takes this one out again.
  process.env["TEST_NEW_ENGINE"] = NEW_ENGINE_FOLDER;

  const tasks = stages.filter(canRun).flatMap((stage) => stage.tasks);
  const { hasPassed, results } =
    tasks.length > 0 ? await runTasks(tasks) : { hasPassed: true, results: [] };

  const preparations = results.filter((result) => !isOneOf(tasks, result));
  const outcomes = [
    ...(preparations.length > 0 ? [outcomeOf("(preparation)", preparations)] : []),
    ...stages.map((stage) => outcomeOfStage(stage, results)),
  ];
  const { text, failed } = summarize(outcomes, { isCi });
  const hasTurboFailed = !hasPassed && failed === 0;
  console.log(hasTurboFailed ? "\nThe checks did not finish. The messages above say why." : text);
  process.exitCode = hasPassed && failed === 0 ? 0 : 1;
}

function canRun({ needs = [] }: Stage): boolean {
  return findMissing(needs).length === 0;
}

function isOneOf(tasks: readonly string[], { id, task }: TaskResult): boolean {
  return tasks.includes(task) || tasks.includes(id);
}

function outcomeOfStage(stage: Stage, results: readonly TaskResult[]): Outcome {
  const tasks = results.filter((result) => isOneOf(stage.tasks, result));
  const outcome = outcomeOf(stage.name, tasks);
  if (canRun(stage)) return outcome;
  return { ...outcome, skipped: 1, missing: findMissing(stage.needs ?? []) };
}
