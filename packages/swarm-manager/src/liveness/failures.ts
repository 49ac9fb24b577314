import type { Node, Transaction } from "@waggle/swarm-state";
import { wasShutDown } from "../planner/causes.ts";
import { isReplacementDeferred } from "../planner/task-predicates.ts";
import { type NodeFacts, seemsFailed } from "./decide.ts";
import { FAILED_SHARE_MAX, REPLACED_NODES_MIN, REPLACED_SHARE_MAX } from "./limits.ts";

/** Nodes that fail within this time count as failed simultaneously. */
const MASS_FAILURE_WINDOW_MS = 10_000;
/**
 * `FAILED_SHARE_MAX` also holds tasks if at least three nodes fail one after the other within this
 * time, and stay down.
 */
const GRADUAL_FAILURE_WINDOW_MS = 300_000;
/** The time in which replacements are counted for their rate. */
const RATE_WINDOW_MS = 60_000;

/**
 * How many more nodes may have their tasks replaced now. None may if so many fail that the network
 * or an overload is the likely cause. Nodes that failed long ago do not count.
 */
export function replacementsLeft(tx: Transaction, factsOf: (node: Node) => NodeFacts): number {
  const counts = { healthy: 0, atOnce: 0, earlier: 0, replaced: 0 };
  for (const node of tx.list("node")) {
    if (node.description === undefined) continue;
    const { status, outage } = node;
    const agoMs = outage === undefined || wasShutDown(outage) ? Infinity : tx.nowMs - outage.atMs;
    if (agoMs < RATE_WINDOW_MS && outage?.isHeld !== true) counts.replaced++;
    if (status.state !== "down") counts[seemsFailed(factsOf(node)) ? "atOnce" : "healthy"]++;
    else if (isReplacementDeferred(node) || agoMs < MASS_FAILURE_WINDOW_MS) counts.atOnce++;
    else if (agoMs < GRADUAL_FAILURE_WINDOW_MS) counts.earlier++;
  }
  const { healthy, atOnce, earlier, replaced } = counts;
  const areMany = (failed: number, least: number): boolean =>
    failed >= least && failed > (failed + healthy) * FAILED_SHARE_MAX;
  if (areMany(atOnce, 2) || areMany(atOnce + earlier, 3)) return 0;
  const share = Math.ceil((healthy + atOnce + earlier) * REPLACED_SHARE_MAX);
  return Math.max(REPLACED_NODES_MIN, share) - replaced;
}
