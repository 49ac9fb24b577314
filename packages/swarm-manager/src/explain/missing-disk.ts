import type { Task, View } from "@waggle/swarm-state";
import { pinnedVolumesOf } from "../planner/volumes/pins.ts";
import { SHOWN_ERROR_CHARS_MAX } from "../rules/limits.ts";
import { namedNode } from "../rules/format.ts";
import { problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/**
 * The finding for a task that waits for its disk. The node's message names the mount point, and the
 * file in which it remembers that.
 */
export function missingDiskFinding(view: View, task: Task): Finding {
  const node = namedNode(view, task.nodeId);
  const { message, appliedAtMs: atMs } = task.status;
  const withCopy = pinnedVolumesOf(view, task).find(({ standby }) => standby?.copy !== undefined);
  return problem("waits-for-volume", `It waits for a disk with its data on node ${node.name}.`, {
    details: [message.slice(0, SHOWN_ERROR_CHARS_MAX)],
    advice: [
      `Mount the disk on ${node.name}. The task then starts automatically.`,
      ...(withCopy === undefined
        ? []
        : [
            `If the disk is permanently lost, start from the standby copy: \`swarm-node volume failover ${withCopy.name}\`.`,
          ]),
      "If you have moved the data off that disk, or want to begin without them, delete the file that the node names. The task then starts with what the folder has.",
    ],
    atMs,
    related: [node],
  });
}
