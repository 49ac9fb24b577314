import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { count, objectId, shortText } from "./fields.ts";

/** The stack revision that last ran against a volume's data. */
export interface DataOrigin {
  /**
   * The stack's ID. A stack that is removed and redeployed reuses revision numbers, but not its ID.
   */
  readonly stackId: string;
  /** The number of the deployment that last ran against the data. */
  readonly revision: number;
  /** Whether that deployment had succeeded. Otherwise the data may lack its migration. */
  readonly isDeployed: boolean;
  /** Whether that deployment had not succeeded, but all its jobs had. */
  readonly hasJobs?: boolean | undefined;
  /** The deployments whose effects a restore or a failover has taken out of the data. */
  readonly undone?: readonly number[] | undefined;
}

/** Data that a restore replaced, preserved in a separate volume. */
export interface SetAsideData {
  /** `before-restore-ID`. It is the same for all volumes of that restore. */
  readonly id: string;
  readonly nodeId: string;
  readonly atMs: number;
  readonly origin?: DataOrigin | undefined;
}

export const dataOriginSchema: Schema<DataOrigin> = record<DataOrigin>({
  stackId: objectId,
  revision: count,
  isDeployed: flag,
  // Needs no new state version: without it, the jobs count as undone.
  hasJobs: optional(flag),
  undone: optional(list(count, LIST_ITEMS_MAX)),
});

export const setAsideDataSchema: Schema<SetAsideData> = record<SetAsideData>({
  id: shortText,
  nodeId: objectId,
  atMs: number(),
  origin: optional(dataOriginSchema),
});
