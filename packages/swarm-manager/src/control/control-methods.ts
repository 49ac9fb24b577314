import { artifactWrites } from "./methods/artifact.ts";
import { attachmentWrites } from "./methods/attachment.ts";
import { callerReads, callerWrites } from "./methods/caller.ts";
import { certificateReads, certificateWrites } from "./methods/certificate.ts";
import { clusterReads, clusterWrites } from "./methods/cluster.ts";
import type { ControlReads, ControlWrites } from "./control-api.ts";
import { explainReads } from "./methods/explain.ts";
import { fileReads, fileWrites } from "./methods/file.ts";
import type { ReadMethods, WriteMethods } from "./method.ts";
import { findReads } from "./methods/find-ids.ts";
import { jobReads, jobWrites } from "./methods/job.ts";
import { networkReads, networkWrites } from "./methods/network.ts";
import { nodeReads, nodeWrites } from "./methods/node.ts";
import { rebalanceWrites } from "./methods/rebalance-service.ts";
import { routeReads } from "./methods/route.ts";
import { serviceReads, serviceWrites } from "./methods/service.ts";
import { stackReads, stackWrites } from "./methods/stack.ts";
import { taskReads } from "./methods/task.ts";
import { userReads, userWrites } from "../users/methods.ts";
import { volumeReads, volumeRemovals, volumeWrites } from "./methods/volume.ts";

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
