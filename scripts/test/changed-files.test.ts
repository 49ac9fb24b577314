import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findChangedFiles } from "../changed-files.ts";

/** A repository with the files `kept`, `edited`, `deleted` and `.gitignore` in its first commit. */
function createRepository() {
  const folder = mkdtempSync(join(tmpdir(), "waggle-changed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { PATH: process.env["PATH"], GIT_CONFIG_NOSYSTEM: "1" };
  const author = ["-c", "user.name=Waggle", "-c", "user.email=waggle@localhost"];
  const git = (...args: string[]) =>
    execFileSync("git", [...author, ...args], { cwd: folder, env });
  const write = (name: string, text = name) => writeFileSync(join(folder, name), text);
  const commit = (): void => {
    git("add", "--all");
    git("commit", "--quiet", "--message=Change");
  };
  git("init", "--quiet", "--initial-branch=main");
  for (const name of ["kept", "edited", "deleted"]) write(name);
  write(".gitignore", "ignored");
  commit();
  return { git, write, commit, changed: () => findChangedFiles(folder).sort() };
}

test("edited, deleted and new files are changed, and ignored ones are not", () => {
  const { git, write, changed } = createRepository();
  expect(changed()).toEqual([]);
  write("edited", "again");
  git("mv", "deleted", "renamed");
  write("né");
  write("ignored");
  expect(changed()).toEqual(["deleted", "edited", "né", "renamed"]);
});

test("the commits of a branch are part of the change, and later ones of main are not", () => {
  const { git, write, commit, changed } = createRepository();
  git("branch", "work");
  write("of-main");
  commit();
  git("switch", "--quiet", "work");
  write("edited", "again");
  commit();
  expect(changed()).toEqual(["edited"]);
});

test("on main, the commits that its upstream branch lacks are part of the change", () => {
  const { git, write, commit, changed } = createRepository();
  git("branch", "published");
  git("branch", "--quiet", "--set-upstream-to=published");
  write("edited", "again");
  commit();
  expect(changed()).toEqual(["edited"]);
});
