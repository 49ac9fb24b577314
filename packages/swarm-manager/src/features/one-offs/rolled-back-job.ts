import type { ServiceSpec, View } from "@waggle/swarm-state";
import { runsImmediately } from "../../control/methods/service.ts";
import { contentOf, lastGoodOf } from "../../rules/stack-members.ts";
import { resolveReferences } from "../stacks/write-service.ts";

/**
 * The spec of a job in the revision that a rollback has restored. A rollback writes no jobs,
 * because that would run them. So the service still has the spec of the revision that was undone,
 * or was cancelled.
 */
export function rolledBackJob(view: View, name: string): ServiceSpec | undefined {
  const serviceId = view.byName("service", name)?.id;
  for (const { deployment, history, progress } of view.list("stack")) {
    const entry = progress.find((each) => each.name === name);
    if (entry === undefined || (serviceId !== undefined && entry.serviceId !== serviceId)) continue;
    const isUnreached = deployment.rollbackTo === undefined && entry.state === "waiting";
    const inEffect = isUnreached ? lastGoodOf(history) : deployment;
    if (inEffect?.rollbackTo === undefined) continue;
    const wanted = contentOf(view, inEffect).services.find(({ spec }) => spec.name === name);
    if (wanted !== undefined && runsImmediately(wanted.spec)) {
      return resolveReferences(view, wanted);
    }
  }
  return undefined;
}
