import type { View } from "@waggle/swarm-state";
import { contentOf, findStack } from "../../rules/stack-members.ts";
import { changesImageOnData, hasSameImage } from "./data/shared-data.ts";
import { imageName } from "./moved-tags.ts";
import type { Proposal } from "./proposal.ts";

/**
 * Names the services with data that get an earlier image: by a rollback, or by a file from before
 * the last rollback.
 */
export function earlierImageWarnings(
  view: View,
  name: string,
  { content, restores }: Proposal,
): string[] {
  const stack = findStack(view, name);
  const earlier =
    restores ?? stack?.history.find(({ number }) => number === stack.deployment.rollbackTo);
  if (earlier === undefined) return [];
  const earlierSpecs = new Map(
    contentOf(view, earlier).services.map(({ spec }) => [spec.name, spec]),
  );
  return content.services.flatMap(({ spec }) => {
    const current = view.byName("service", spec.name)?.spec;
    const old = earlierSpecs.get(spec.name);
    if (current === undefined || old === undefined || !hasSameImage(old, spec)) return [];
    if (!changesImageOnData(view, current, spec)) return [];
    return `${spec.name} has data, and goes back from ${imageName(current)} to ${imageName(spec)} of revision ${earlier.number}. An older image may refuse or damage data that a newer one has written.`;
  });
}
