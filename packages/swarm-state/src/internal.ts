/**
 * What only the other packages of Waggle need. This entry point promises nothing: any release may change it.
 * @packageDocumentation
 */
export { assert } from "./internal/assert.ts";
export { forwardAbort, onAbort, sleep, withDeadline } from "./work/abort.ts";
export { Backoff, backoffMs, type BackoffRange } from "./work/backoff.ts";
export { oneAtATime, orAborted, orTimeout, withResolvers } from "./work/promises.ts";
export type { Place, Reconciler } from "./work/reconciler.ts";
export { type Failure, WorkQueue } from "./work/work-queue.ts";
