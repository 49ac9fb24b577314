// Sends membership updates through the distributor, the member of a large cluster that delivers
// them to all others in batches. Updates that do not come back in a batch fall back to gossip, so a
// failed distributor only delays them.
import type { AliveMessage, DeadMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import { batchPacketsMax } from "../../limits.ts";
import { sendParts, sendQueued } from "./packets.ts";

/** Number of probe rounds that a member waits for its update to appear in a batch. */
const WAIT_ROUNDS = 2;
/** Number of times a member retransmits a batched update to members that may have missed it. */
const REPEATS = 3;

/**
 * Sends the queued update about a member to the distributor instead of gossiping it. Used for
 * updates that originate on this node.
 */
export function sendToDistributor(ctx: Context, name: string): void {
  const { batched, distributor, rumours, roster, config, nowMs } = ctx;
  if (distributor === undefined || distributor === roster.self) return;
  const part = rumours.remove(name);
  if (part === undefined) return;
  const factor = ctx.slowdownWith(distributor) * ctx.intervalScale;
  const waitMs = WAIT_ROUNDS * config.probeIntervalMs * factor;
  batched.handedOver.set(name, { part, untilMs: nowMs + waitMs });
  ctx.schedule({ kind: "batch-missing" }, waitMs);
  sendParts(ctx, roster.addressOf(distributor), [part]);
}

/** Gossips the updates that the distributor has not delivered in time. */
export function gossipOverdueUpdates({ batched, rumours }: Context, dueMs: number): void {
  for (const [name, { part, untilMs }] of batched.handedOver) {
    if (untilMs > dueMs) continue;
    batched.handedOver.delete(name);
    rumours.put(name, part);
  }
}

/**
 * Stops gossiping a message that arrived in a batch, since all members receive it, unless this node
 * has newer information. Call it after handling the message.
 */
export function noteBatched(ctx: Context, message: AliveMessage | DeadMessage): void {
  const { batched, roster, hasLeft } = ctx;
  const { name, incarnation } = message.type === "alive" ? message.announcement : message;
  if (batched.received.has(name)) return;
  const slot = roster.find(name);
  if (hasLeft || slot === undefined || incarnation !== roster.incarnationOf(slot)) return;
  if (message.type === "alive" && !roster.isAlive(slot)) return;
  const part = ctx.cancelBroadcast(name);
  if (part !== undefined) batched.received.put(name, part);
}

/**
 * Resends recent batches to a member whose view differs. That member gossips any updates that are
 * new to it.
 */
export function repeatBatches(ctx: Context, slot: Slot): void {
  const { received } = ctx.batched;
  let left = received.size;
  for (let packets = 0; left > 0 && packets < batchPacketsMax; packets += 1) {
    left -= sendQueued(ctx, ctx.roster.addressOf(slot), received, REPEATS);
  }
}
