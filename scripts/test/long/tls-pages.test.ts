// The programs of these pages need certificates and three processes, so the test of all pages
// leaves them out.
import { execSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const packages = resolve(import.meta.dirname, "../../../packages");
const TLS_PAGE = "raft/docs/tls.md";
const STORE_PAGE = "swarm-state/docs/replicated.md";

function firstBlock(page: string, language: string): string {
  const text = readFileSync(join(packages, page), "utf8");
  return text.split(`\`\`\`${language}\n`)[1]!.split("\n```")[0]!;
}

test("a store, Raft, a log on disk and TLS are joined in under 30 lines", () => {
  expect(firstBlock(STORE_PAGE, "js excerpt").split("\n").length).toBeLessThan(30);
});

for (const [page, last] of [
  [TLS_PAGE, "total: 6"],
  [STORE_PAGE, "notes: 3"],
] as const) {
  test(`three members of ${page} print ${last}`, { tags: ["openssl"] }, async () => {
    const cwd = mkdtempSync(join(tmpdir(), "waggle-page-"));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    execSync(firstBlock(page, "sh"), { cwd, stdio: "pipe" });
    mkdirSync(join(cwd, "node_modules"));
    symlinkSync(packages, join(cwd, "node_modules/@waggle"));
    symlinkSync(join(packages, "swarm-state/node_modules/zod"), join(cwd, "node_modules/zod"));
    const program = firstBlock(page, "js excerpt").replaceAll(
      "127.0.0.1",
      process.env["TEST_HOST"]!,
    );
    writeFileSync(join(cwd, "member.mjs"), program);
    let output = "";
    for (const args of [["1"], ["2", "1"], ["3", "1"]]) {
      const member = spawn(
        process.execPath,
        ["--conditions=@waggle/source", "member.mjs", ...args],
        { cwd },
      );
      const exited = once(member, "exit");
      onTestFinished(async () => {
        member.kill();
        await exited;
      });
      for (const stream of [member.stdout, member.stderr]) {
        stream.on("data", (text) => (output += String(text)));
      }
    }
    await expect.poll(() => output, { timeout: 50_000 }).toContain(last);
  });
}
