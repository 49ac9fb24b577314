import { fstatSync } from "node:fs";
import type { LocalNode } from "@waggle/local-swarm";

const STDOUT = 1;
const READABLE_BY_OTHERS = 0o044;

/**
 * The link to the dashboard of the first manager. `undefined` if that does not answer, or if the output goes to a file
 * that other users can read: with the token, they could run commands as this user.
 */
export async function dashboardLink([manager]: readonly LocalNode[]): Promise<string | undefined> {
  const output = fstatSync(STDOUT);
  if (output.isFile() && (output.mode & READABLE_BY_OTHERS) !== 0) return undefined;
  return manager?.client.swarm.dashboardLink().catch(() => undefined);
}
