// Guesses whether a folder holds data, if neither `x-folders` nor an earlier deployment decides it. A wrong guess drops no file, and has a notice.
import type { Stats } from "node:fs";
import { readdir } from "node:fs/promises";
import { basename } from "node:path";
import type { Mount } from "../../model/service.ts";

const DATA_NAME =
  /(?:(?<!meta|test)data|\b(?:db|database|storage|state|volumes?|uploads?|downloads|media|logs?|cache|tmp|backups?|letsencrypt))$/i;

/** People edit the files of such a folder. Its owner and the target of its mount do not matter. */
const CODE_NAME =
  /\b(?:src|site|static|public|dist|templates|scripts|migrations|dashboards|provisioning|conf\.d)$/i;

/** Whether the application evidently writes to this mount. `owner` owns the project. */
export async function isData(
  { source = "", target = "", read_only: isReadOnly }: Mount,
  stats: Stats,
  owner: number | undefined,
): Promise<boolean> {
  if (isReadOnly === true) return false;
  const names = await readdir(source).catch(() => []);
  if (names.every((name) => /^\.(?:git)?(?:keep|ignore)$/.test(name))) return true;
  if (CODE_NAME.test(basename(source))) return false;
  // A folder that the Engine or a container made belongs to another user.
  if (stats.uid !== owner || /^\/var\/(?:lib|log)\//.test(target)) return true;
  if (target === "/config" && names.some((name) => /\.(?:db|sqlite3?)$/.test(name))) return true;
  const isSetup = /^\/(?:etc\/|docker-entrypoint)/.test(target) && !target.includes("letsencrypt");
  return !isSetup && [source, target].some((path) => DATA_NAME.test(basename(path)));
}
