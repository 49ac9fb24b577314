import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Runs a command of this repository's pinned pnpm, which `npx` fetches and puts on the PATH of what
 * it starts.
 */
export async function runPnpm(root: string, args: readonly string[]): Promise<void> {
  const { packageManager } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    packageManager: string;
  };
  const code = await new Promise<number | null>((done, failed) => {
    const all = ["-y", "--prefer-offline", packageManager, ...args];
    const child = spawn("npx", all, { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
    child.on("error", failed);
    child.on("exit", done);
  });
  if (code !== 0) throw new Error(`pnpm ${args.join(" ")} failed; its messages are above.`);
}
