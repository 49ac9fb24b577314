// A plan shows its hazards, and `deployStack` refuses them. Both get them from here.
import type { ForkWork } from "../../../explain/fork.ts";
import type { Hazard } from "../api.ts";
import { unreachableTaskHazards } from "../data/abandoned-writers.ts";
import { lostRunHazards } from "../lost-runs.ts";
import { changedUserHazards } from "./changed-users.ts";
import { dataElsewhereHazards } from "./data-elsewhere.ts";
import { emptiedValueHazards } from "./emptied-values.ts";
import { endingStandbyHazards } from "./ending-standbys.ts";
import { exposureHazards } from "./exposure.ts";
import { foreignDataHazards } from "./foreign-data.ts";
import { olderImageHazards } from "./older-images.ts";
import { replacedDataHazards } from "./replaced-data.ts";
import { splitPathHazards } from "./split-paths.ts";
import type { TriedDeployment } from "./tried.ts";

/** Each finder returns the hazards of one kind. */
const FINDERS: readonly ((tried: TriedDeployment) => Hazard[] | Promise<Hazard[]>)[] = [
  foreignDataHazards,
  replacedDataHazards,
  dataElsewhereHazards,
  splitPathHazards,
  olderImageHazards,
  endingStandbyHazards,
  emptiedValueHazards,
  exposureHazards,
  changedUserHazards,
  ({ views, request }) => lostRunHazards(views.before, request),
  ({ views, request }) => unreachableTaskHazards(views.before, request),
];

/** Lists the harmful steps of a deployment. */
export async function findHazards(
  work: ForkWork,
  tried: Omit<TriedDeployment, "context">,
): Promise<Hazard[]> {
  const hazards: Hazard[] = [];
  for (const find of FINDERS) {
    await work.pause();
    hazards.push(...(await find({ ...tried, context: work })));
  }
  return hazards;
}
