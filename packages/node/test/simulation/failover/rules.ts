// What users expect of a site with automatic failover. Each check begins with its rule's number.
import type { SimulatedHost } from "../../../src/testing/index.ts";
import type { Role } from "./application.ts";
import type { Site } from "./site.ts";
import { POLICIES } from "./stack.ts";

export class Violation extends Error {}

export function check(holds: unknown, rule: string, details = ""): asserts holds {
  if (!holds) throw new Violation(`${rule}${details && `: ${details}`}`);
}

/** The services of which no task works outside the lost machine. */
export function missingWithout(site: Site, lost: SimulatedHost): Role[] {
  return site.roles.filter(
    (role) =>
      !hasGivenUpAlone(site, role) &&
      site.application.working(role).every(({ host }) => host === lost),
  );
}

/** The services that lack a working task for one of their replicas. */
export function incomplete(site: Site): Role[] {
  return site.roles.filter((role) => {
    const { replicas = 1 } = site.settings[role]!;
    const working = site.application.working(role).length;
    // After a failover, the room that is left may be spread so that a replica fits nowhere.
    const isCrowded = working > 0 && working + unplacedOf(site, role) === replicas;
    return working !== replicas && !isCrowded && !hasGivenUpAlone(site, role);
  });
}

/** The number of the service's tasks that wait for memory or a port. */
export function unplacedOf({ view }: Site, role: Role): number {
  const tasks = [...(view?.tasksOfService(view.byName("service", `shop_${role}`)?.id ?? "") ?? [])];
  return tasks.filter(
    ({ desiredState, status: { reason = "" } }) =>
      ["ready", "running"].includes(desiredState) &&
      ["insufficient-resources", "crowded-out"].includes(reason),
  ).length;
}

/**
 * Whether a program with limited restarts has lost a database that answered others, or one without
 * restarts was ended by something else than an outage.
 */
export function hasGivenUpAlone(site: Site, role: Role): boolean {
  const policy = POLICIES[site.settings[role]!.restart];
  if (policy.condition === "none" && wasLostUnfenced(site, role)) return true;
  return (
    site.application.cutOff.has(role) && (policy.condition === "none" || "maxAttempts" in policy)
  );
}

/** Whether the last task of a replica was drained, or was lost without mounting a volume. */
function wasLostUnfenced({ view, settings }: Site, role: Role): boolean {
  const tasks = [...(view?.tasksOfService(view.byName("service", `shop_${role}`)?.id ?? "") ?? [])];
  const byAge = tasks.toSorted((a, b) => a.createdAtMs - b.createdAtMs);
  const lastOfSlot = new Map(byAge.map((task) => [task.slot, task]));
  return lastOfSlot.values().some(({ stopCause, status }) => {
    const isLost = stopCause === "node-down" || status.reason === "interrupted";
    return stopCause === "node-drained" || (isLost && settings[role]!.reaction !== undefined);
  });
}

/** Rule 5: code never runs on data from before its migration unnoticed. */
export async function checkSchema(site: Site): Promise<void> {
  const { application } = site;
  const isAhead = () =>
    application
      .working("web")
      .some(
        ({ version, task }) =>
          version > application.read(application.database!.host).schema &&
          site.view?.get("task", task.id)?.desiredState === "running",
      );
  const isNoticed = async () =>
    (await site.explain().catch(() => [])).some(
      ({ severity, text }) => severity === "problem" && /revision \d/i.test(text),
    );
  // A rollback needs some seconds to replace the code.
  const holds = await site.until(30, async () => !isAhead() || (await isNoticed()));
  check(holds, "5. code never runs on data from before its migration unnoticed");
}
