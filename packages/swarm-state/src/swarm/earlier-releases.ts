// Derives reason codes from the error messages of earlier releases, which send and store none. No
// other node code may parse Waggle's own messages. The patterns match released versions: do not
// change them when you reword a message.
import type { TaskReason, TaskStatus } from "./objects/task.ts";
import type { TaskAccessErrorReason } from "./ports/task-access.ts";

/** The first text that matches gives the reason. */
type ReasonPatterns<Reason> = readonly (readonly [text: RegExp, reason: Reason])[];

const ERROR_TEXTS: ReasonPatterns<TaskAccessErrorReason> = [
  [/no space|disk is full/i, "disk-full"],
  [/cannot copy changes/, "cannot-copy-changes"],
  [/could not be read in a pause/, "pause-too-short"],
  [/not a directory/, "not-a-directory"],
];

const PENDING_TEXTS: ReasonPatterns<TaskReason> = [
  [/host-mode port already in use|max replicas per node limit exceed/, "crowded-out"],
  [/insufficient resources/, "insufficient-resources"],
  [/no free address/, "no-free-address"],
];

const PROGRESS_TEXTS: ReasonPatterns<TaskReason> = [
  [/^waits for /, "waits-for-writer"],
  [/^unhealthy so far/, "unhealthy-start"],
  [/^paused$/, "paused"],
];

const FAILURE_TEXTS: ReasonPatterns<TaskReason> = [
  [/^task: non-zero exit/, "non-zero-exit"],
  [/^starting container failed/, "not-started"],
  [/^(?:this machine|the Docker Engine) was stopped, and the task with it$/, "interrupted"],
];

function translate<Reason>(texts: ReasonPatterns<Reason>, message: string): Reason | undefined {
  return texts.find(([text]) => text.test(message))?.[1];
}

/** The reason of an error that a node has sent without one. */
export function inferLegacyErrorReason(message: string): TaskAccessErrorReason | undefined {
  return translate(ERROR_TEXTS, message);
}

/** The reason of a task's status that has none. */
export function inferLegacyStatusReason({
  state,
  message,
  error,
}: TaskStatus): TaskReason | undefined {
  if (state === "pending") return translate(PENDING_TEXTS, error);
  if (state === "failed" || state === "rejected") return translate(FAILURE_TEXTS, error);
  return translate(PROGRESS_TEXTS, message);
}
