import type { RevisionSpec, StackService, View } from "@waggle/swarm-state";
import { isJob } from "../../control/methods/service.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { describeSpecChanges } from "./spec-diff.ts";
import type { StackChange } from "./api.ts";

/** How a service differs between two revisions of a stack. */
export type RevisionChange = Omit<StackChange, "restarts">;

/**
 * The services that `after` creates, updates or removes, compared with `before`. A changed network,
 * secret or config is a detail of the services that use it. Values that could be secret are left
 * out.
 */
export function revisionChanges(
  view: View,
  before: RevisionSpec | undefined,
  after: RevisionSpec,
): RevisionChange[] {
  const left = new Map(before?.services.map((service) => [service.spec.name, service]));
  const changes: RevisionChange[] = [];
  for (const service of after.services) {
    const old = left.get(service.spec.name);
    left.delete(service.spec.name);
    if (old === undefined) changes.push(change(service, "create"));
    else if (!deepEqual(old, service)) {
      changes.push({
        ...change(service, "update"),
        details: describeSpecChanges(view, old, service),
      });
    }
  }
  return [...changes, ...Array.from(left.values(), (service) => change(service, "remove"))];
}

function change({ spec }: StackService, action: StackChange["action"]): RevisionChange {
  return { kind: isJob(spec) ? "job" : "service", name: spec.name, action, details: [] };
}
