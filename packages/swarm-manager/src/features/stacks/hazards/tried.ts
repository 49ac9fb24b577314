import type { ForkWork } from "../../../explain/fork.ts";
import type { MeasureContext } from "../../volumes/measure.ts";
import type { DeployRequest } from "../api.ts";
import type { LocatedData } from "../data/locate.ts";
import type { RollbackData } from "../data/rollback-data.ts";
import type { Proposal } from "../proposal.ts";
import type { BeforeAndAfter } from "../successors.ts";

/** A deployment after its dry run. */
export interface TriedDeployment {
  readonly request: DeployRequest;
  readonly proposal: Proposal;
  /** `after` has the new services, but not yet their tasks. */
  readonly views: BeforeAndAfter;
  readonly located: LocatedData;
  /** Only in a rollback with data. */
  readonly data: RollbackData | undefined;
  readonly context: MeasureContext & Pick<ForkWork, "pause">;
}
