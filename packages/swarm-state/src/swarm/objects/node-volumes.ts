import { NODE_VOLUMES_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { objectId, shortText } from "./fields.ts";

/** A volume in the Docker Engine of a node. */
export interface NodeVolume {
  readonly name: string;
  /** Identifies the physical volume. Equal on nodes that share an Engine. */
  readonly identity: string;
  /**
   * The stack or Compose project that created it. Empty: a service outside of stacks did. Absent:
   * unknown.
   */
  readonly stack?: string | undefined;
  /** Whether a driver or a mount provides its data, such as NFS or a host folder. */
  readonly isMounted?: boolean | undefined;
}

/**
 * The named volumes of a node. Sizes change all the time, so managers ask for them; see
 * `NodeDataAccess`.
 */
export interface NodeVolumes {
  readonly items: readonly NodeVolume[];
  /** The node has more volumes than it may report. */
  readonly isPartial?: boolean | undefined;
  /**
   * The volumes for which the node holds a standby copy. This lets a swarm find the copies even
   * without the state that created them.
   */
  readonly stored?: readonly { readonly name: string; readonly storeId: string }[] | undefined;
}

export const nodeVolumesSchema: Schema<NodeVolumes> = record<NodeVolumes>({
  items: list(
    record<NodeVolume>({
      name: shortText,
      identity: shortText,
      stack: optional(shortText),
      isMounted: optional(flag),
    }),
    NODE_VOLUMES_MAX,
  ),
  isPartial: optional(flag),
  // This needs no new state version: a node describes itself again to each manager that it connects
  // to.
  stored: optional(list(record({ name: shortText, storeId: objectId }), NODE_VOLUMES_MAX)),
});

/**
 * Whether nodes report a volume of this name. They leave out anonymous volumes, and the temporary
 * ones of a copy.
 */
export function isReportedVolume(name: string): boolean {
  return !/^(?:[\da-f]{64}|waggle-[^_]*)$/.test(name);
}
