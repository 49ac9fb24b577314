// Tells the files that people edit from those that a service writes.
import { readdir } from "node:fs/promises";
import { join, posix } from "node:path";
import { LISTED_ENTRIES_MAX } from "../limits.ts";
import type { GitFiles, TranslateOptions } from "../translation.ts";
import { ignoreInaccessible, statIn } from "./paths.ts";

/** Files that keep or explain an empty folder in Git. */
const PLACEHOLDER = /^(?:\.(?:git)?(?:keep|ignore)|\.gitattributes|readme(?:\.(?:md|txt|rst))?)$/i;

/** What editors, file managers and interpreters leave in any folder. */
const LITTER = /(?:^|\/)(?:\.git|\.DS_Store|Thumbs\.db|__pycache__)(?:\/|$)|(?:\.sw[op]|~)$/;

/** Whether a name is more than a placeholder or litter. The name of a single file is empty. */
export function isContent(name: string): boolean {
  return !PLACEHOLDER.test(posix.basename(name)) && !LITTER.test(name);
}

/** Lists the files of the project's paths. Each name is relative to its path. */
export class FolderContents {
  readonly #listGitFiles: TranslateOptions["listGitFiles"];
  readonly #listings = new Map<string, Promise<GitFiles | undefined>>();

  constructor({ listGitFiles }: TranslateOptions) {
    this.#listGitFiles = listGitFiles;
  }

  /** What Git knows of the path, without placeholders and litter. */
  inGit(path: string): Promise<GitFiles | undefined> {
    return this.#listings.getOrInsertComputed(path, async () => {
      const files = await this.#listGitFiles?.(path);
      return (
        files && {
          ...files,
          tracked: files.tracked.filter(isContent),
          ignored: files.ignored.filter(isContent),
        }
      );
    });
  }

  /** The files that Git neither tracks nor ignores. Without Git, these are all files. */
  async untracked(path: string): Promise<string[]> {
    const { untracked = [""] } = (await this.inGit(path)) ?? {};
    const files: string[] = [];
    // Git lists another repository by its folder.
    const queue = untracked.filter((name) => !LITTER.test(name));
    for (const name of queue) {
      const stats = await statIn(path, name);
      if (stats?.isFile() === true || stats?.isSymbolicLink() === true) files.push(name);
      if (stats?.isDirectory() !== true || queue.length > LISTED_ENTRIES_MAX) continue;
      const children = (await readdir(join(path, name)).catch(ignoreInaccessible)) ?? [];
      for (const child of children.sort()) {
        if (!LITTER.test(child)) queue.push(posix.join(name, child));
      }
    }
    return files.filter(isContent);
  }
}
