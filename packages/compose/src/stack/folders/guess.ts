// Guesses whether a path holds data, if neither `x-folders` nor an earlier deployment decides it.
// After a wrong guess, either the service cannot write, or a change of the files is a hazard.
import { readdir } from "node:fs/promises";
import { basename } from "node:path";
import type { Mount } from "../../model/service.ts";
import type { GitFiles } from "../translation.ts";
import { type FolderContents, isContent } from "./contents.ts";
import { ignoreInaccessible, tryStat } from "./paths.ts";

/** Matches the names of folders that services fill, even if they come with some files. */
const OUTPUT_NAME = /\b(?:uploads?|downloads|logs?|cache|tmp|backups?|letsencrypt)$/i;

/** Matches names that mean data in one project, and migrations or fixtures in another. */
const DATA_NAME = /(?:(?<!meta|test)data|\b(?:db|database|storage|state|volumes?|media))$/i;

/**
 * Matches the names of folders whose files people edit. For these, the folder's owner and mount
 * target do not matter.
 */
const CODE_NAME =
  /\b(?:src|site|static|public|dist|docs|templates|scripts|migrations|dashboards|provisioning|conf\.d)$/i;

/** Where a program keeps its state, such as `/var/lib/grafana`. */
const STATE_TARGET = /^\/var\/(?:lib|log)\/[^/]+(?:\/data)?\/?$/;

/** Databases, logs, and the certificates of Traefik. */
const DATA_FILE_NAME = /(?:\.(?:db|sqlite3?|log)|^acme\.json)$/i;

/** Whether a file has the name of one that services write. */
export function isDataFile(path: string): boolean {
  return DATA_FILE_NAME.test(basename(path));
}

/**
 * Whether the service evidently writes to the folder of this mount. `owner` is the uid that owns
 * the project folder.
 */
export async function isDataFolder(
  mount: Mount,
  owner: number | undefined,
  contents: FolderContents,
): Promise<boolean> {
  if (mount.read_only === true || !(await resemblesData(mount, owner))) return false;
  const git = await contents.inGit(mount.source ?? "");
  return git === undefined || git.tracked.length === 0 || hasDataBesideCode(mount, git);
}

async function resemblesData(
  { source = "", target = "" }: Mount,
  owner: number | undefined,
): Promise<boolean> {
  const names = (await readdir(source).catch(ignoreInaccessible)) ?? [];
  if (names.every((name) => name.startsWith(".") && !isContent(name))) return true;
  if (CODE_NAME.test(basename(source))) return false;
  if (!names.some(isContent)) return true;
  // A folder that the Engine or a container made belongs to another user.
  if ((await tryStat(source))?.uid !== owner || /^\/var\/(?:lib|log)\//.test(target)) return true;
  if (target === "/config" && names.some((name) => /\.(?:db|sqlite3?)$/.test(name))) return true;
  const isSetup = /^\/(?:etc\/|docker-entrypoint)/.test(target) && !target.includes("letsencrypt");
  const isNamed = (path: string): boolean =>
    DATA_NAME.test(basename(path)) || OUTPUT_NAME.test(basename(path));
  return !isSetup && [source, target].some(isNamed);
}

/** Whether a folder that Git tracks also gets the service's writes. */
function hasDataBesideCode({ source = "", target = "" }: Mount, git: GitFiles): boolean {
  return (
    git.ignoresNewFiles ||
    git.ignored.length > 0 ||
    [...git.tracked, ...git.untracked].some(isDataFile) ||
    STATE_TARGET.test(target) ||
    [source, target].some((path) => OUTPUT_NAME.test(basename(path)))
  );
}
