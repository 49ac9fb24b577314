import type { RevisionSourceJson } from "@waggle/client";
import type { Deployment } from "./deployment.ts";
import { runGit, type GitResult } from "./git.ts";
import { GIT_TIMEOUT_MS, MESSAGE_CHARACTERS_MAX } from "./limits.ts";

type Context = Pick<Deployment, "env" | "signal" | "emit">;

interface SourceOptions {
  readonly directory: string;
  /** The revision message. Default: the subject of the commit. */
  readonly message: string | undefined;
  readonly timeoutMs?: number;
}

/**
 * Matches the Git errors which mean that a project has no commit. They are normal, so they get no
 * notice.
 */
const NO_COMMIT = /ENOENT|not a git repository|does not have any commits/i;

/**
 * Reads the commit of the repository that contains the folder, and whether its whole working tree
 * is clean. What Git does not report in time is left out. Never rejects.
 */
export async function readRevisionSource(
  context: Context,
  { directory, message, timeoutMs = GIT_TIMEOUT_MS }: SourceOptions,
): Promise<RevisionSourceJson | undefined> {
  const git = (command: string) => runGit(context, command, { cwd: directory, timeout: timeoutMs });
  const [log, status] = await Promise.all([
    git("log -1 --no-show-signature --encoding=UTF-8 --format=%H%n%ct%n%s"),
    git("status --porcelain --untracked-files=normal"),
  ]);
  const [, commit, seconds, subject = ""] =
    /^([\da-f]{40}|[\da-f]{64})\n(\d{1,10})?.*\n?([^]*)/.exec(log.output) ?? [];
  const Message = shortLine(message ?? "") || shortLine(subject) || undefined;
  const leaveOut = (what: string, { problem = "" }: GitResult): void => {
    if (problem === "" || NO_COMMIT.test(problem) || context.signal.aborted) return;
    const text = `the revision does not record ${what}: ${shortLine(problem)}`;
    context.emit({ type: "notice", subject: "git", message: text });
  };
  if (commit === undefined) {
    leaveOut("its commit", log);
    return Message === undefined ? undefined : { Message };
  }
  // One changed file is enough, also if the rest of the list is late or too long.
  const isKnown = status.problem === undefined || status.output !== "";
  if (!isKnown) leaveOut("whether the working tree is clean", status);
  const CommittedAtMs = seconds === undefined ? undefined : Number(seconds) * 1_000;
  return {
    Commit: commit,
    CommittedAtMs,
    Clean: isKnown ? status.output === "" : undefined,
    Message,
  };
}

/** Puts a text on one line, without control characters, and cuts it. */
function shortLine(text: string): string {
  const characters = Array.from(text.replaceAll(/[\p{Cc}\s]+/gu, " ").trim());
  if (characters.length <= MESSAGE_CHARACTERS_MAX) return characters.join("");
  return `${characters.slice(0, MESSAGE_CHARACTERS_MAX - 1).join("")}…`;
}
