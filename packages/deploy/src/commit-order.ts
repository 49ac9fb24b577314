import type { RevisionJson } from "@waggle/client";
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

type GitRunner = (command: string) => Promise<string>;

/**
 * A warning if the commit may lack work that is deployed. `undefined` for a step forward. Never
 * rejects.
 */
export async function commitOrderWarning(
  context: Pick<Deployment, "env" | "signal">,
  replacement: Replacement,
): Promise<string | undefined> {
  const { directory: cwd, commit, current } = replacement;
  const running = current.Source?.Commit ?? commit;
  if (running === commit || !/^[\da-f]+$/.test(running)) return undefined;
  const git: GitRunner = async (command) =>
    (await runGit(context, command, { cwd, timeout: GIT_TIMEOUT_MS })).output.trim();
  const counts = await git(`rev-list --left-right --count ${running}...${commit} --`);
  const [, lost, gained] = /^(\d+)\s+(\d+)$/.exec(counts) ?? [];
  if (lost === "0") return undefined;

  const [own, deployed] = [commit.slice(0, 7), `the deployed commit ${running.slice(0, 7)}`];
  const undoes = `This undoes ${lost} ${lost === "1" ? "commit" : "commits"}`;
  if (gained === "0") {
    return `${own} is older than ${deployed}. ${undoes}. If that is not intended, deploy the latest commit.`;
  }
  if ((await git("rev-parse --is-shallow-repository")) === "true") {
    return (await isKnownToBeLater(git, replacement))
      ? undefined
      : `${own} may be older than ${deployed}: this shallow clone cannot compare them. \`git fetch --unshallow\` gets the history.`;
  }
  return lost === undefined
    ? `Git does not find ${deployed} in this clone, so ${own} may be older, and undo its changes. \`git pull\` gets it, if it was pushed.`
    : `${own} and ${deployed} have diverged. ${undoes}, unless that work was rebased or squashed. Otherwise, merge it first.`;
}

/**
 * Whether the commit is known to be newer than the deployed one. In a shallow clone, a commit still
 * names its parents and its time. So most deployments from CI need no warning.
 */
async function isKnownToBeLater(
  git: GitRunner,
  { commit, current }: Replacement,
): Promise<boolean> {
  const [header = ""] = (await git(`cat-file commit ${commit}`)).split("\n\n", 1);
  const [, seconds] = /^committer .* (\d+) \S+$/m.exec(header) ?? [];
  return (
    header.includes(`\nparent ${current.Source?.Commit}`) ||
    Number(seconds) * 1_000 > Date.parse(current.CreatedAt)
  );
}
