import type { CoreReads, CoreWrites } from "../control/api.ts";
import type { FeatureReads, FeatureWrites } from "../features/index.ts";
import type { CallerReads, CallerWrites } from "./caller.ts";
import type { ExplainReads } from "./explain.ts";

/**
 * Reads of the control API. They are linearizable on every manager. Lists without a selection are
 * complete.
 */
export interface ControlReads extends CoreReads, CallerReads, ExplainReads, FeatureReads {}

/**
 * Writes of the control API. They run on the leader. An update names the version of the object that
 * the caller read, and fails if the spec has changed since.
 */
export interface ControlWrites extends CoreWrites, CallerWrites, FeatureWrites {}

/**
 * Everything that users and tools can do with a swarm. Works on every manager. Arguments and
 * results are plain data, so that calls can be forwarded.
 *
 * @throws ControlError on every method. Nothing changed, and the same call fails again:
 *   `invalid-argument`, `not-found`, `already-exists`, `out-of-sequence`, `failed-precondition`,
 *   `permission-denied`, `unimplemented`. Nothing changed, retry: `no-leader`, `unavailable`. The
 *   change may have happened: `unknown-outcome`.
 */
export interface ControlApi extends ControlReads, ControlWrites {}
