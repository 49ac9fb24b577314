// Asks Git which files of a project people edit. Git runs in the folder in question, so that a
// submodule, a link or `../shared` is judged by its own repository.
import { realpath, stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import type { GitFiles } from "@waggle/compose/stack";
import type { Deployment } from "./deployment.ts";
import { runGit } from "./git.ts";
import { GIT_LISTING_TIMEOUT_MS } from "./limits.ts";
import { isAbsence } from "./absence.ts";

type Context = Pick<Deployment, "env" | "signal">;

/** A name that only a pattern for all files matches. */
const ANY_NAME = "waggle-any-name";

/**
 * Lists what Git knows of a folder or file. Resolves to `undefined` if Git cannot tell: it is not
 * installed, it fails, or no repository has the path. Never rejects.
 * @param project - The folder of the project.
 */
export async function listGitFiles(
  context: Context,
  project: string,
  given: string,
): Promise<GitFiles | undefined> {
  const place = await locate(given);
  if (place === undefined) return undefined;
  const { path, isFolder } = place;
  const [cwd, name] = isFolder ? [path, "."] : [dirname(path), basename(path)];
  const list = async (...options: string[]): Promise<string[] | undefined> => {
    const names = await listFiles(context, cwd, [...options, "--", `:(literal)${name}`]);
    return isFolder ? names : names?.filter((each) => each === name).map(() => "");
  };
  const [tracked, untracked, isStray] = await Promise.all([
    list("--recurse-submodules"),
    list("--others", "--exclude-standard"),
    isIgnoredProject(context, project),
  ]);
  if (tracked === undefined || untracked === undefined || isStray) return undefined;
  if (!isFolder || tracked.length === 0) {
    return { tracked, untracked, ignored: [], ignoresNewFiles: false };
  }
  const [ignored = [], ignoresNewFiles] = await Promise.all([
    list("--others", "--exclude-standard", "--ignored", "--directory"),
    ignoresAnyName(context, cwd),
  ]);
  return { tracked, untracked, ignored, ignoresNewFiles };
}

/** Follows links. A missing path counts as a file. `undefined` if the path cannot be examined. */
async function locate(given: string): Promise<{ path: string; isFolder: boolean } | undefined> {
  try {
    const path = await realpath(given);
    return { path, isFolder: (await stat(path)).isDirectory() };
  } catch (error) {
    return isAbsence(error) ? { path: given, isFolder: false } : undefined;
  }
}

/** Whether Git tracks the file. Never rejects. */
export async function isTracked(context: Context, file: string): Promise<boolean> {
  const names = await listFiles(context, dirname(file), ["--", `:(literal)${basename(file)}`]);
  return names !== undefined && names.length > 0;
}

/**
 * Whether the project's repository ignores the file. It ignores none that it tracks. Never rejects.
 * @param project - The folder of the project.
 */
export async function isIgnored(context: Context, project: string, file: string): Promise<boolean> {
  const isMatched = await checkIgnore(context, dirname(file), basename(file));
  return isMatched && !(await isIgnoredProject(context, project));
}

/**
 * Whether the project only lies in another's repository, such as an unpacked archive in its `tmp`.
 * That repository ignores the project's code, too.
 */
async function isIgnoredProject(context: Context, project: string): Promise<boolean> {
  if (!(await ignoresAnyName(context, project))) return false;
  return (await listFiles(context, project, []))?.length === 0;
}

function ignoresAnyName(context: Context, cwd: string): Promise<boolean> {
  return checkIgnore(context, cwd, ANY_NAME);
}

async function checkIgnore(context: Context, cwd: string, name: string): Promise<boolean> {
  const options = { cwd, timeout: GIT_LISTING_TIMEOUT_MS };
  return (await runGit(context, ["check-ignore", `./${name}`], options)).output !== "";
}

async function listFiles(
  context: Context,
  cwd: string,
  words: readonly string[],
): Promise<string[] | undefined> {
  const options = { cwd, timeout: GIT_LISTING_TIMEOUT_MS };
  const { output, problem } = await runGit(context, ["ls-files", "-z", ...words], options);
  // During a merge, a file is listed once for each side.
  return problem === undefined ? [...new Set(output.split("\0").slice(0, -1))] : undefined;
}
