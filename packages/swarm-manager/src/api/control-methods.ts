import { artifactWrites } from "../features/artifacts/methods.ts";
import { attachmentWrites } from "../control/methods/attachment.ts";
import { callerReads, callerWrites } from "./caller.ts";
import { certificateReads, certificateWrites } from "../features/https/methods.ts";
import { clusterReads, clusterWrites } from "../control/methods/cluster.ts";
import type { ControlReads, ControlWrites } from "./control-api.ts";
import { explainReads } from "./explain.ts";
import { fileReads, fileWrites } from "../control/methods/file.ts";
import type { ReadMethods, WriteMethods } from "../control/method.ts";
import { findReads } from "../control/methods/find-ids.ts";
import { jobReads, jobWrites } from "../features/schedules/methods.ts";
import { networkReads, networkWrites } from "../control/methods/network.ts";
import { nodeReads, nodeWrites } from "../control/methods/node.ts";
import { rebalanceWrites } from "../control/methods/rebalance-service.ts";
import { routeReads } from "../features/routes/methods.ts";
import { serviceReads, serviceWrites } from "../control/methods/service.ts";
import { stackReads, stackWrites } from "../features/stacks/methods.ts";
import { taskReads } from "../control/methods/task.ts";
import { userReads, userWrites } from "../features/users/methods.ts";
import { volumeReads, volumeRemovals, volumeWrites } from "../features/volumes/methods.ts";

/** All reads of the control API. The API and its retries are generated from this table. */
export const READ_METHODS: ReadMethods<ControlReads> = {
  ...callerReads(() => READ_METHODS),
  ...clusterReads,
  ...nodeReads,
  ...serviceReads,
  ...taskReads,
  ...networkReads,
  ...fileReads,
  ...findReads,
  ...explainReads,
  ...stackReads,
  ...volumeReads,
  ...jobReads,
  ...routeReads,
  ...certificateReads,
  ...userReads,
};

/**
 * All writes of the control API. The API, its forwarding to the leader and the dispatch there are generated from this
 * table.
 */
export const WRITE_METHODS: WriteMethods<ControlWrites> = {
  ...clusterWrites,
  ...nodeWrites,
  ...serviceWrites,
  ...since(2, networkWrites),
  ...since(2, fileWrites),
  ...since(3, rebalanceWrites),
  ...since(5, attachmentWrites),
  ...since(8, artifactWrites),
  ...since(8, stackWrites),
  ...since(8, volumeWrites),
  ...since(9, jobWrites),
  ...since(9, certificateWrites),
  ...since(
    9,
    callerWrites(() => WRITE_METHODS),
  ),
  ...since(9, userWrites),
  ...since(10, volumeRemovals),
};

function since<T extends Partial<WriteMethods<ControlWrites>>>(stateVersion: number, writes: T): T {
  const entries = Object.entries(writes).map(([name, write]) => [
    name,
    { ...write, since: stateVersion },
  ]);
  return Object.fromEntries(entries) as T;
}

/** Name of a write method of the control API. */
export type ControlWrite = keyof ControlWrites;

/** The write methods of the control API, which are forwarded to the leader. */
export const CONTROL_WRITES: readonly ControlWrite[] = Object.keys(WRITE_METHODS) as ControlWrite[];
