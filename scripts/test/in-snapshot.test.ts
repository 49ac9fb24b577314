import { execSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";

describe.runIf(process.platform === "linux")(".ci/in-snapshot", { tags: ["flock"] }, () => {
  let parent: string;
  let script: string;
  let env: NodeJS.ProcessEnv;
  const run = (line: string) => spawnSync(script, ["sh", "-c", line], { env, encoding: "utf8" });

  beforeEach(() => {
    parent = mkdtempSync(join(tmpdir(), "waggle-snapshot-"));
    script = join(parent, "clone/.ci/in-snapshot");
    env = { ...process.env, TMPDIR: parent };
    cpSync(join(import.meta.dirname, "../../.ci/in-snapshot"), script);
    for (const [name, text] of Object.entries({ ".gitignore": "out", out: "", file: "before" })) {
      writeFileSync(join(parent, "clone", name), text);
    }
    return () => rmSync(parent, { recursive: true });
  });

  test("hides later edits and ignored files, and passes on the exit code", () => {
    const result = run('echo after >"$TMPDIR/clone/file"; ls; cat file; exit 3');
    expect(result).toMatchObject({ status: 3, stdout: "file\nbefore", stderr: "" });
    expect(readdirSync(parent)).toEqual(["clone"]);
  });

  test("can read the commits of the original", () => {
    const git = "git -c user.name=Waggle -c user.email=waggle@localhost";
    const line = `git init -q && git add file && ${git} commit -qm first && git rev-parse HEAD`;
    const commit = execSync(line, { cwd: join(parent, "clone"), encoding: "utf8" }).trim();
    writeFileSync(join(parent, "clone/file"), "after");
    expect(run(`git show ${commit}:file; cat file`).stdout).toBe("beforeafter");
  });

  test("removes the snapshots of killed and interrupted runs, but none that is in use", async () => {
    mkdirSync(join(parent, "waggle-ci.killed/waggle"), { recursive: true });
    const first = spawn(script, ["sh", "-c", "echo started; exec sleep 600"], { env });
    onTestFinished(() => void first.kill());
    await once(first.stdout, "data");
    expect(run("true").status).toBe(0);
    expect(readdirSync(parent)).toHaveLength(2);
    first.kill();
    expect(await once(first, "close")).toEqual([130, null]);
    expect(readdirSync(parent)).toEqual(["clone"]);
  });
});
