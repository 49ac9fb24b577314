import type { RevisionSpec, ServiceProgress, Stack, StackService, View } from "@waggle/swarm-state";
import { needsSameTasks } from "../../control/methods/service.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { hasRunIn } from "./last-run.ts";
import { Rollout } from "./rollout.ts";

/**
 * The progress of a deployment that begins. It continues where the latest one of `stack` did not
 * reach a service.
 */
export function initialProgress(
  view: View,
  { services }: RevisionSpec,
  { stack, nowMs }: { readonly stack: Stack | undefined; readonly nowMs: number },
): ServiceProgress[] {
  const earlier = stack && Rollout.of(view, stack);
  const byName = new Map(services.map((service) => [service.spec.name, service]));
  const lastRunOf = (name: string): number | undefined =>
    earlier && hasRunIn(earlier, name)
      ? stack.deployment.number
      : earlier?.progress.get(name)?.lastRanIn;
  return services.map(({ spec: { name }, precedes }) => {
    const unreached = earlier && unreachedIn(earlier, name);
    const next = byName.get(precedes ?? "");
    return {
      name,
      serviceId: view.byName("service", name)?.id,
      state: "waiting",
      sinceMs: nowMs,
      restartsAfter: unreached && earlier.restartCauseOf(unreached),
      hasRunAhead: earlier && next && hasRunFor(earlier, name, next),
      lastRanIn: lastRunOf(name),
    };
  });
}

function unreachedIn({ progress, services }: Rollout, name: string): StackService | undefined {
  return progress.get(name)?.state === "waiting" ? services.get(name) : undefined;
}

/** Whether the job was started for the tasks that `next` is about to get. */
function hasRunFor(earlier: Rollout, job: string, next: StackService): boolean {
  const { state, hasNewTasks, hasRunAhead } = earlier.progress.get(job) ?? {};
  const before = unreachedIn(earlier, next.spec.name);
  return (
    before !== undefined &&
    state !== "failed" &&
    (hasNewTasks === true || hasRunAhead === true) &&
    needsSameTasks(before.spec, next.spec) &&
    (["networks", "secrets", "configs"] as const).every((key) => deepEqual(before[key], next[key]))
  );
}
