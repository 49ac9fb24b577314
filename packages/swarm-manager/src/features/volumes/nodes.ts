import {
  TaskAccessError,
  VOLUME_COPIES_FEATURE,
  VOLUME_MOMENTS_FEATURE,
  VOLUME_POINTS_FEATURE,
} from "@waggle/swarm-state";
import type { Node } from "@waggle/swarm-state";
import type { OpenVolumes } from "../../ports/volumes.ts";

/**
 * Whether the node reports support for copy stores. This needs no call, but only `chooseCopyMethod`
 * shows whether it can use them.
 */
export function offersCopies({ description }: Node): boolean {
  return description?.engine.features?.includes(VOLUME_COPIES_FEATURE) === true;
}

/** Whether the node reports support for recovery points and restores. */
export function offersPoints({ description }: Node): boolean {
  return description?.engine.features?.includes(VOLUME_POINTS_FEATURE) === true;
}

/** Whether the node reports that its copies can wait for those of other nodes. */
export function offersCopyBarriers(node: Node | undefined): boolean {
  return node?.description?.engine.features?.includes(VOLUME_MOMENTS_FEATURE) === true;
}

/** The default for a manager without the option `openVolumes`. */
export const noVolumes: OpenVolumes = () => {
  throw new TaskAccessError("unimplemented", "this manager cannot reach the volumes of nodes");
};
