// The files that this user's commands have read or written as secrets. The record has only paths,
// because even the digest of a password would help to guess it.
import { appendFile, mkdir, readFile, realpath, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Environment } from "@waggle/client/internal";
import { SECRET_FILES_RECORDED_MAX } from "../limits.ts";
import { ignoreAbsence, isAbsence } from "../absence.ts";

/** The real paths of the recorded files. @throws if the record exists, but cannot be read. */
export async function readRecordedFiles(env: Environment): Promise<Set<string>> {
  const text = (await readFile(recordOf(env), "utf8").catch(ignoreAbsence)) ?? "";
  return new Set(text.split("\n").filter((line) => line !== ""));
}

/**
 * Records that a file holds a secret, so that deployments name it. Ignores all but regular files.
 * @throws the error of the file system.
 */
export async function recordSecretFile(file: string, env: Environment): Promise<void> {
  const record = recordOf(env);
  const path = await realpath(file).catch(ignoreAbsence);
  if (record === "" || path === undefined || !(await stat(path)).isFile()) return;
  const known = await readRecordedFiles(env);
  if (known.has(path)) return;
  await mkdir(dirname(record), { recursive: true, mode: 0o700 });
  if (known.size >= SECRET_FILES_RECORDED_MAX) {
    const paths = [...known];
    const isGone = await Promise.all(paths.map((each) => stat(each).then(() => false, isAbsence)));
    const kept = paths.filter((_, index) => !isGone[index]).slice(-SECRET_FILES_RECORDED_MAX / 2);
    await writeFile(record, kept.map((each) => `${each}\n`).join(""));
  }
  // Commands that run at the same time do not overwrite each other's lines.
  await appendFile(record, `${path}\n`, { mode: 0o600 });
}

/** The path of the record. Empty for a user without a home directory. */
export function recordOf({ HOME: home = "", XDG_STATE_HOME: named = "" }: Environment): string {
  const folder = named || (home && join(home, ".local", "state"));
  return folder && join(folder, "waggle", "secret-files");
}
