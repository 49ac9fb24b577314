import { deployedServices } from "../../../rules/stack-members.ts";
import type { Hazard } from "../api.ts";
import { asStackService } from "../proposal.ts";
import { emptiedValues } from "../value-changes.ts";
import type { TriedDeployment } from "./tried.ts";

/**
 * Finds the variables, secrets and configs that have a value, and would have none. That is what a
 * missing `.env` or CI secret looks like.
 */
export function emptiedValueHazards({ request, views }: TriedDeployment): Hazard[] {
  // A rollback returns to values that have worked.
  if (request.spec === undefined) return [];
  const { before, after } = views;
  const services = new Map<string, string[]>();
  for (const next of deployedServices(after, request.name)) {
    const old = before.byName("service", next.spec.name);
    if (old === undefined || old.spec === next.spec) continue;
    const emptied = emptiedValues(after, asStackService(before, old), asStackService(after, next));
    for (const value of emptied) services.getOrInsert(value, []).push(next.spec.name);
  }
  return Array.from(services, ([value, names]) => ({
    code: "value-emptied",
    message:
      `The ${value} of ${names.join(", ")} has a value, and would become empty. ` +
      (value.startsWith("variable")
        ? "Set it in the shell or in .env, or store it with `swarm-node env set NAME`."
        : "Check its file or variable."),
  }));
}
