import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readRevisionSource } from "../src/revision-source.ts";

async function setup() {
  const folder = await mkdtemp(join(tmpdir(), "waggle-git-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const project = join(folder, "project");
  await mkdir(project);
  const env = { PATH: process.env["PATH"], HOME: folder, GIT_CEILING_DIRECTORIES: tmpdir() };
  const git = (...args: string[]): string =>
    execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@a.test", ...args], {
      cwd: folder,
      env,
      encoding: "utf8",
    }).trim();
  const notices: string[] = [];
  const read = (message?: string, { PATH = env.PATH, timeoutMs = 60_000 } = {}) =>
    readRevisionSource(
      {
        env: { ...env, PATH },
        signal: AbortSignal.any([]),
        emit: (event) => notices.push(event.type === "notice" ? event.message : event.type),
      },
      { directory: project, message, timeoutMs },
    );
  /** A `git` that has this script for `status`. Returns the PATH that finds it. */
  const fakeGit = (status: string): string => {
    const script = `#!/bin/sh\nif [ $1 = log ]; then echo ${"a".repeat(40)}; else ${status}; fi\n`;
    writeFileSync(join(folder, "git"), script, { mode: 0o755 });
    return `${folder}:${env.PATH}`;
  };
  return { folder, git, read, notices, fakeGit };
}

test("without Git, a repository or a commit, the source has only the message", async () => {
  const { folder, git, read, notices } = await setup();
  expect(await read(undefined, { PATH: folder })).toBeUndefined();
  expect(await read()).toBeUndefined();
  git("init", "-q");
  expect(await read("first")).toEqual({ Message: "first" });
  expect(notices).toEqual([]);
});

test("a project in a subfolder of a detached checkout has the commit and the state of the whole tree", async () => {
  const { folder, git, read } = await setup();
  git("init", "-q");
  git("config", "status.showUntrackedFiles", "no");
  git("commit", "-q", "--allow-empty", "-m", "Add coupons\n\nThe body.");
  git("checkout", "-q", "--detach");
  const commit = {
    Commit: git("rev-parse", "HEAD"),
    CommittedAtMs: Date.parse(git("log", "-1", "--format=%cI")),
  };
  expect(await read(" ")).toEqual({ ...commit, Clean: true, Message: "Add coupons" });
  await writeFile(join(folder, "new"), "");
  expect(await read("Try")).toEqual({ ...commit, Clean: false, Message: "Try" });
});

test("a message becomes one short line", async () => {
  const { read } = await setup();
  expect(await read("\u001b[31mred\r\n\tline\0")).toEqual({ Message: "[31mred line" });
  expect(await read("🐝".repeat(300))).toEqual({ Message: `${"🐝".repeat(199)}…` });
});

test("a Git that hangs or fails leaves out what it did not report, with a notice", async () => {
  const { read, notices, fakeGit } = await setup();
  const failing = await read(undefined, { PATH: fakeGit("echo bad index >&2; exit 1") });
  expect(failing).toEqual({ Commit: "a".repeat(40) });
  expect(notices).toEqual([
    "the revision does not record whether the working tree is clean: bad index",
  ]);
  const late = await read("m", { PATH: fakeGit("exec sleep 600"), timeoutMs: 200 });
  expect([late?.Message, late?.Clean]).toEqual(["m", undefined]);
  expect(notices[1]).toContain("git did not answer within 0.2 s");
});

test("a Git that cannot start leaves out the commit, with a notice", async () => {
  const { folder, read, notices } = await setup();
  await rm(join(folder, "project"), { recursive: true });
  await writeFile(join(folder, "project"), "");
  expect(await read("m")).toEqual({ Message: "m" });
  expect(notices).toEqual([expect.stringMatching(/does not record its commit: .*ENOTDIR/)]);
});
