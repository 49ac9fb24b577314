// Derives the reason of a stored task status from its texts. 0.11.5 was the last release that wrote
// no reasons, and 0.14.2 the last without `interrupted`. No fixture has such a task; the texts are
// tested in `test/task-reason.test.ts`. The patterns match released versions: do not
// change them when you reword a message.

/** The first text that matches gives the reason. */
type ReasonPatterns = readonly (readonly [text: RegExp, reason: string])[];

const PENDING_TEXTS: ReasonPatterns = [
  [/host-mode port already in use|max replicas per node limit exceed/, "crowded-out"],
  [/insufficient resources/, "insufficient-resources"],
  [/no free address/, "no-free-address"],
];

const PROGRESS_TEXTS: ReasonPatterns = [
  [/^waits for /, "waits-for-writer"],
  [/^unhealthy so far/, "unhealthy-start"],
  [/^paused$/, "paused"],
];

const FAILURE_TEXTS: ReasonPatterns = [
  [/^task: non-zero exit/, "non-zero-exit"],
  [/^starting container failed/, "not-started"],
  [/^(?:this machine|the Docker Engine) was stopped, and the task with it$/, "interrupted"],
];

function translate(texts: ReasonPatterns, message: string): string | undefined {
  return texts.find(([text]) => text.test(message))?.[1];
}

/** The reason of a task's status that has none. */
export function inferLegacyStatusReason({
  state,
  message,
  error,
}: Readonly<Record<"state" | "message" | "error", string>>): string | undefined {
  if (state === "pending") return translate(PENDING_TEXTS, error);
  if (state === "failed" || state === "rejected") return translate(FAILURE_TEXTS, error);
  return translate(PROGRESS_TEXTS, message);
}
