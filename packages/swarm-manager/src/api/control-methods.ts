import { type ReadMethods, type WriteMethods } from "../control/method.ts";
import { attachmentWrites } from "../control/methods/attachment.ts";
import { clusterReads, clusterWrites } from "../control/methods/cluster.ts";
import { fileReads, fileWrites } from "../control/methods/file.ts";
import { findReads } from "../control/methods/find-ids.ts";
import { networkReads, networkWrites } from "../control/methods/network.ts";
import { nodeReads, nodeWrites } from "../control/methods/node.ts";
import { rebalanceWrites } from "../control/methods/rebalance-service.ts";
import { serviceReads, serviceWrites } from "../control/methods/service.ts";
import { taskReads } from "../control/methods/task.ts";
import { FEATURE_READS, FEATURE_WRITES } from "../features/index.ts";
import { callerReads, callerWrites } from "./caller.ts";
import type { ControlReads, ControlWrites } from "./control-api.ts";
import { explainReads } from "./explain.ts";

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
  ...FEATURE_READS,
};

/**
 * All writes of the control API. The API, its forwarding to the leader and the dispatch there are
 * generated from this table.
 */
export const WRITE_METHODS: WriteMethods<ControlWrites> = {
  ...clusterWrites,
  ...nodeWrites,
  ...serviceWrites,
  ...networkWrites,
  ...fileWrites,
  ...rebalanceWrites,
  ...attachmentWrites,
  ...callerWrites(() => WRITE_METHODS),
  ...FEATURE_WRITES,
};

/** Name of a write method of the control API. */
export type ControlWrite = keyof ControlWrites;

/** The write methods of the control API, which are forwarded to the leader. */
export const CONTROL_WRITES: readonly ControlWrite[] = Object.keys(WRITE_METHODS) as ControlWrite[];
