import { type HostsNeeds, missingForHosts } from "../../src/index.ts";

/** Whether this machine cannot run such hosts. Says why, so that nobody takes the tests for passed. */
export function areLeftOut(needs: HostsNeeds): boolean {
  const missing = missingForHosts(needs);
  if (missing !== undefined) console.warn(`tests left out: ${missing}`);
  return missing !== undefined;
}
