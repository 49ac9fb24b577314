import { execFileSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { commitOrderHazards } from "../src/commit-order.ts";

const env = { PATH: process.env["PATH"], GIT_COMMITTER_DATE: "2020-06-01T00:00:00Z" };
let folder = "";

function git(line: string): string {
  const words = `-c user.name=a -c user.email=a@a.test ${line}`.split(" ");
  return execFileSync("git", words, { cwd: folder, env, encoding: "utf8", stdio: "pipe" }).trim();
}

async function commitFile(name: string, options: string): Promise<void> {
  await writeFile(join(folder, name), name);
  git(`add ${name}`);
  git(`commit ${options}`);
}

async function hazardsOf(clone: string, own: string, running: string, year = "2021") {
  const current = { Source: { Commit: git(`rev-parse ${running}`) }, CreatedAt: year };
  const hazards = await commitOrderHazards(
    { env, signal: AbortSignal.any([]) },
    { directory: join(folder, clone), commit: git(`rev-parse ${own}`), current },
  );
  return hazards.map(({ Code, Message }) => `${Code}: ${Message}`).join() || "none";
}

// The branches a, b, c and d follow each other, and `side` follows a. Both clones end at c.
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "waggle-git-"));
  git("init");
  for (const name of ["a", "b", "c", "d", "side"]) {
    git(name === "side" ? "checkout -b side a" : `checkout -b ${name}`);
    await commitFile(name, `-m ${name}`);
  }
  git("checkout -b picked c");
  git("cherry-pick side");
  git("checkout -b amended d");
  await commitFile("typo", "--amend -m amended");
  git("checkout -b reset d");
  git("reset --hard side");
  git("clone --no-local --single-branch -b c . behind");
  git("clone --no-local --depth=1 -b c . shallow");
  return () => rm(folder, { recursive: true });
});

test.each([
  [".", "a", "2021", /^none$/],
  [".", "c", "2021", /^none$/],
  [".", "d", "2021", /^older-commit: .* is older .* undoes 1 commit\./],
  [".", "side", "2021", /^diverged-commit: .* have diverged/],
  ["behind", "d", "2021", /^diverged-commit: .*git pull/],
  ["shallow", "d", "2021", /^older-commit: .*--unshallow/],
  ["shallow", "b", "2021", /^none$/],
  ["shallow", "a", "2019", /^none$/],
])("in the clone %s, c replaces %s, deployed in %s: %s", async (clone, running, year, text) => {
  expect(await hazardsOf(clone, "c", running, year)).toMatch(text);
});

test.each([
  ["2020-05-31", []],
  ["2020-06-02", ["older-commit"]],
])(
  "a shallow clone compares with a commit of %s, whenever that was deployed",
  async (date, codes) => {
    const current = {
      Source: { Commit: git("rev-parse a"), CommittedAtMs: Date.parse(date) },
      CreatedAt: "2021",
    };
    const replacement = { directory: join(folder, "shallow"), commit: git("rev-parse c"), current };
    const hazards = await commitOrderHazards({ env, signal: AbortSignal.any([]) }, replacement);
    expect(hazards.map(({ Code }) => Code)).toEqual(codes);
  },
);

test.each([
  ["picked", "side", /^none$/],
  ["amended", "d", /^none$/],
  ["reset", "d", /^diverged-commit/],
])("the branch %s replaces %s: %s", async (own, running, text) => {
  git(`checkout ${own}`);
  expect(await hazardsOf(".", own, running)).toMatch(text);
});
