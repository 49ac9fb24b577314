import type { Node } from "@waggle/swarm-state";
import { VOLUMES_FEATURE } from "@waggle/swarm-state/internal";

/**
 * Whether the node can copy volumes, keep copy stores, and notice a volume that has vanished. That
 * takes a running Docker Engine.
 */
export function offersVolumes(node: Node | undefined): boolean {
  return node?.description?.engine.features?.includes(VOLUMES_FEATURE) === true;
}
