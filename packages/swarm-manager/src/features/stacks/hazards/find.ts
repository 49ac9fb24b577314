// A plan shows its hazards, and `deployStack` refuses them. Both get them from here.
import type { ForkWork } from "../../../explain/fork.ts";
import type { DeployRequest, Hazard } from "../api.ts";
import type { Proposal } from "../proposal.ts";
import type { BeforeAndAfter } from "../successors.ts";

/** A deployment after its dry run. */
export interface TriedDeployment {
  readonly request: DeployRequest;
  readonly proposal: Proposal;
  /** `after` has the new services, but not yet their tasks. */
  readonly views: BeforeAndAfter;
}

/** Each finder returns the hazards of one kind. */
const FINDERS: readonly ((tried: TriedDeployment) => readonly Hazard[])[] = [];

/** Lists the harmful steps of a deployment. */
export async function findHazards({ pause }: ForkWork, tried: TriedDeployment): Promise<Hazard[]> {
  const hazards: Hazard[] = [];
  for (const find of FINDERS) {
    await pause();
    hazards.push(...find(tried));
  }
  return hazards;
}
