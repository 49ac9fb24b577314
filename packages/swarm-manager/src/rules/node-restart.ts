import type { Node } from "@waggle/swarm-state";

/** A node with this label set to `true` is treated as restarting whenever it stops responding. */
export const EXPECT_RESTART_LABEL = "waggle.expect-restart";

/** `NodeStatus.message` of a node that restarts. Its state is `disconnected`. */
export const RESTARTING_MESSAGE = "restarting; its tasks continue";

/** Whether the node has the restart label, or has announced a restart. */
export function isRestartExpected({ spec, description }: Node): boolean {
  return spec.labels[EXPECT_RESTART_LABEL] === "true" || description?.isRestarting === true;
}
