import type { RevisionSpec, View } from "@waggle/swarm-state";
import { contentOf, deploymentsOf, findStack, lastGoodOf } from "../../rules/stack-members.ts";
import { dataLocationsOf } from "./data/data-locations.ts";
import { failoverWarnings } from "./data/failover.ts";
import { plannedStandbys } from "./data/standbys.ts";
import { clusterSettingWarnings } from "./placement-warnings.ts";
import type { BeforeAndAfter } from "./successors.ts";

/**
 * What a revision means for as long as it runs, such as the price of automatic failover. A plan
 * leaves out what was already true of the last good revision.
 */
export function newStandingWarnings(
  { before, after }: BeforeAndAfter,
  name: string,
  content: RevisionSpec,
): string[] {
  const stack = findStack(before, name);
  const good = stack && lastGoodOf(deploymentsOf(stack));
  const of = (view: View, revision: RevisionSpec): string[] => [
    ...plannedStandbys(view, revision, dataLocationsOf(view, revision)).warnings,
    ...failoverWarnings(view, revision),
    ...clusterSettingWarnings(before, revision),
  ];
  const known = new Set(good && of(before, contentOf(before, good)));
  return of(after, content).filter((text) => !known.has(text));
}
