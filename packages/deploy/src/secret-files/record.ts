// The files that this user's commands have read or written as secrets. The record has only paths,
// because even the digest of a password would help to guess it.
import { existsSync } from "node:fs";
import { appendFile, mkdir, readFile, realpath, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Environment } from "@waggle/client/internal";
import { SECRET_FILES_RECORDED_MAX } from "../limits.ts";

/** The real paths of the recorded files. A missing or unreadable record has none. */
export async function readRecordedFiles(env: Environment): Promise<Set<string>> {
  const text = await readFile(recordOf(env), "utf8").catch(() => "");
  return new Set(text.split("\n").filter((line) => line !== ""));
}

/** Records that a file holds a secret, so that deployments name it. Never rejects. */
export async function recordSecretFile(file: string, env: Environment): Promise<void> {
  const record = recordOf(env);
  try {
    const path = await realpath(file);
    const known = await readRecordedFiles(env);
    if (record === "" || known.has(path) || !(await stat(path)).isFile()) return;
    await mkdir(dirname(record), { recursive: true, mode: 0o700 });
    if (known.size >= SECRET_FILES_RECORDED_MAX) {
      const kept = [...known].filter(existsSync).slice(-SECRET_FILES_RECORDED_MAX / 2);
      await writeFile(record, kept.map((each) => `${each}\n`).join(""));
    }
    // Commands that run at the same time do not overwrite each other's lines.
    await appendFile(record, `${path}\n`, { mode: 0o600 });
  } catch {
    // Deployments still recognize most secret files by their content.
  }
}

/** Empty for a user without a home directory. */
function recordOf({ HOME: home = "", XDG_STATE_HOME: named = "" }: Environment): string {
  const folder = named || (home && join(home, ".local", "state"));
  return folder && join(folder, "waggle", "secret-files");
}
