import type { Node } from "@waggle/swarm-state";

/** A node with this label set to `true` is treated as restarting whenever it is missed. Earlier releases cannot say so. */
export const EXPECT_RESTART_LABEL = "waggle.expect-restart";

/** `NodeStatus.message` of a node that restarts. Its state is `disconnected`. */
export const RESTARTING_MESSAGE = "restarting; its tasks continue";

/** A leader of an earlier release stores the announcement of a restart, but leaves the node ready. */
export function isRestartExpected({ spec, description }: Node): boolean {
  return spec.labels[EXPECT_RESTART_LABEL] === "true" || description?.isRestarting === true;
}
