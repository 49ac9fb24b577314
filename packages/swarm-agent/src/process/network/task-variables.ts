import { readFile } from "node:fs/promises";
import type { Task } from "@waggle/swarm-state";
import { failAs } from "../../errors.ts";
import { ignoreMissing, writeFileAtomically } from "../../system/files.ts";

/** Separates stored variables. A variable cannot contain a NUL byte. */
const SEPARATOR = "\0";

/**
 * Stores the variables that a task gets from its networks. Its health checks then get the same
 * ones, also after a restart of the agent.
 * @throws ExecutorError `temporary`.
 */
export async function storeVariables(file: string, variables: readonly string[]): Promise<void> {
  if (variables.length === 0) return;
  await writeFileAtomically(file, variables.join(SEPARATOR)).catch(
    failAs("temporary", "could not store the task's variables"),
  );
}

/**
 * Adds the stored variables after those of the spec, so that they replace these.
 * @throws ExecutorError `temporary`.
 */
export async function withStoredVariables(file: string, task: Task): Promise<Task> {
  if (task.addresses === undefined && task.relayNetworkIds === undefined) return task;
  const stored = await readFile(file, "utf8")
    .catch(ignoreMissing)
    .catch(failAs("temporary", "could not read the task's variables"));
  if (stored === undefined) return task;
  const { container } = task.spec;
  const env = [...container.env, ...stored.split(SEPARATOR)];
  return { ...task, spec: { ...task.spec, container: { ...container, env } } };
}
