import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { copyRepository } from "../copy-repository.ts";
import type { Commands } from "./rehearsal-commands.ts";

/** A copy of this repository that can be changed and released. */
export interface RehearsalRepository {
  readonly folder: string;
  /**
   * Raises the versions if there are changesets, and publishes, with the scripts that the hosted
   * pipeline runs.
   */
  readonly release: () => Promise<void>;
  /** Changes a source file of a package, with a changeset. */
  readonly change: (name: string, packageFolder: string) => Promise<void>;
}

/** Copies this repository into a new `folder`. */
export function createRehearsalRepository(commands: Commands, folder: string): RehearsalRepository {
  const git = (...args: string[]): Promise<string> => commands.run("git", args, { cwd: folder });
  const commit = async (message: string): Promise<void> => {
    await git("add", "--all");
    await git("commit", "--quiet", "--allow-empty", `--message=${message}`);
  };
  const runScript = (name: string): Promise<string> =>
    commands.run("node", ["scripts/bootstrap.mjs", name], { cwd: folder });

  copyRepository(folder);
  return {
    folder,
    release: async () => {
      await runScript("release-version");
      await commit("Release");
      await runScript("release-publish");
    },
    change: async (name, packageFolder) => {
      appendFileSync(join(folder, packageFolder, "src", "index.ts"), "\n// Changed.\n");
      const changeset = `---\n"${name}": patch\n---\n\nA change.\n`;
      writeFileSync(join(folder, ".changeset", "rehearsal.md"), changeset);
      await commit("Change");
    },
  };
}
