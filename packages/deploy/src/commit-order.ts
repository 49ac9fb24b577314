import type { HazardJson, RevisionJson } from "@waggle/client";
import type { Deployment } from "./deployment.ts";
import { runGit } from "./git.ts";
import { GIT_TIMEOUT_MS } from "./limits.ts";

interface Replacement {
  /** A folder of the repository. */
  readonly directory: string;
  readonly commit: string;
  /** The revision that `commit` replaces. */
  readonly current: Pick<RevisionJson, "Source" | "CreatedAt">;
}

const REWRITE = /^[\da-f]+:(?:commit \(amend\)|rebase)/;

type GitRunner = (command: string) => Promise<string>;

/** A hazard if the commit may lack deployed work. None for a step forward. Never rejects. */
export async function commitOrderHazards(
  context: Pick<Deployment, "env" | "signal">,
  replacement: Replacement,
): Promise<HazardJson[]> {
  const { directory: cwd, commit, current } = replacement;
  const running = current.Source?.Commit ?? commit;
  if (running === commit || !/^[\da-f]+$/.test(running)) return [];
  const git: GitRunner = async (command) =>
    (await runGit(context, command, { cwd, timeout: GIT_TIMEOUT_MS })).output.trim();
  const counts = await git(`rev-list --left-right --count ${running}...${commit} --`);
  const [, lost, gained] = /^(\d+)\s+(\d+)$/.exec(counts) ?? [];
  if (lost === "0") return [];

  const [own, deployed] = [commit.slice(0, 7), `the deployed commit ${running.slice(0, 7)}`];
  const undoes = `This undoes ${lost} ${lost === "1" ? "commit" : "commits"}`;
  const older = (Message: string) => [{ Code: "older-commit", Message }];
  const diverged = (Message: string) => [{ Code: "diverged-commit", Message }];
  if (gained === "0") {
    return older(`${own} is older than ${deployed}. ${undoes}. Deploy the latest commit instead.`);
  }
  if (lost !== undefined && (await isRewritten(git, running, commit))) return [];
  if ((await git("rev-parse --is-shallow-repository")) === "true") {
    if (await isKnownToBeLater(git, replacement)) return [];
    return older(
      `${own} may be older than ${deployed}: its date is no later, and this shallow clone has no history to compare. \`git fetch --unshallow\` gets the history.`,
    );
  }
  return diverged(
    lost === undefined
      ? `This clone lacks ${deployed}, so ${own} may undo its changes. \`git pull\` gets it, if it was pushed.`
      : `${own} and ${deployed} have diverged. ${undoes}, unless that work was squashed. Merge it first.`,
  );
}

/**
 * Whether the deployed commit was amended or rebased. Either each of its changes has an equal one
 * in `commit`, or the reflog shows that this branch had it, and was rewritten afterwards.
 */
async function isRewritten(git: GitRunner, running: string, commit: string): Promise<boolean> {
  const range = `${running}...${commit}`;
  if ((await git(`rev-list --count --cherry-pick --left-only --no-merges ${range} --`)) === "0") {
    return true;
  }
  const branch = await git("symbolic-ref --quiet HEAD");
  if (branch === "") return false;
  const moves = (await git(`log --walk-reflogs --format=%H:%gs ${branch} --`)).split("\n");
  const at = moves.findIndex((move) => move.startsWith(running));
  return at > 0 && moves.slice(0, at).some((move) => REWRITE.test(move));
}

/**
 * Whether the commit is known to be newer than the deployed one. In a shallow clone, a commit still
 * names its parents and its time. So most deployments from CI have no hazard.
 */
async function isKnownToBeLater(
  git: GitRunner,
  { commit, current }: Replacement,
): Promise<boolean> {
  const [header = ""] = (await git(`cat-file commit ${commit}`)).split("\n\n", 1);
  const [, seconds] = /^committer .* (\d+) \S+$/m.exec(header) ?? [];
  return (
    header.includes(`\nparent ${current.Source?.Commit}`) ||
    Number(seconds) * 1_000 > (current.Source?.CommittedAtMs ?? Date.parse(current.CreatedAt))
  );
}
