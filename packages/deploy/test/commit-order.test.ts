import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { commitOrderWarning } from "../src/commit-order.ts";

const env = { PATH: process.env["PATH"], GIT_COMMITTER_DATE: "2020-06-01T00:00:00Z" };
let folder = "";

function git(line: string): string {
  const words = `-c user.name=a -c user.email=a@a.test ${line}`.split(" ");
  return execFileSync("git", words, { cwd: folder, env, encoding: "utf8", stdio: "pipe" }).trim();
}

// The branches a, b, c and d follow each other, and `side` follows a. Both clones end at c.
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "waggle-git-"));
  git("init");
  for (const name of ["a", "b", "c", "d", "side"]) {
    git(name === "side" ? "checkout -b side a" : `checkout -b ${name}`);
    git(`commit --allow-empty -m ${name}`);
  }
  git("clone --no-local --single-branch -b c . behind");
  git("clone --no-local --depth=1 -b c . shallow");
  return () => rm(folder, { recursive: true });
});

test.each([
  [".", "a", "2021", /^none$/],
  [".", "c", "2021", /^none$/],
  [".", "d", "2021", /is older .* undoes 1 commit\./],
  [".", "side", "2021", /diverged/],
  ["behind", "d", "2021", /git pull/],
  ["shallow", "d", "2021", /may be older/],
  ["shallow", "b", "2021", /^none$/],
  ["shallow", "a", "2019", /^none$/],
])("in the clone %s, c replaces %s, deployed in %s: %s", async (clone, running, year, text) => {
  const current = { Source: { Commit: git(`rev-parse ${running}`) }, CreatedAt: year };
  const warning = await commitOrderWarning(
    { env, signal: AbortSignal.any([]) },
    { directory: join(folder, clone), commit: git("rev-parse c"), current },
  );
  expect(warning ?? "none").toMatch(text);
});
