// The global setup for test-path.ts. vitest kills its workers, so they cannot remove their links.
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates the folder for the links of all workers. Returns the function that removes it. */
export function setup(): () => void {
  const folder = mkdtempSync(join(tmpdir(), "waggle-path-"));
  // Some tests start programs as another user.
  chmodSync(folder, 0o755);
  Object.assign(process.env, { TEST_LINKS: folder, TEST_FULL_PATH: process.env["PATH"] });
  return () => rmSync(folder, { recursive: true, force: true });
}
