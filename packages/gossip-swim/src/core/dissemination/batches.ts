// How a member of a large cluster uses the distributor. News that do not arrive in a batch spread by gossip, so a failed
// distributor only delays them.
import type { AliveMessage, DeadMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { Slot } from "../members/directory.ts";
import { batchPacketsMax } from "../../limits.ts";
import { sendParts, sendQueued } from "./packets.ts";

/** Rounds of probes for which a member waits for its news in a batch. */
const WAIT_ROUNDS = 2;
/** How often a member repeats news of a batch for members that may have missed it. */
const REPEATS = 3;

/** Sends the queued news about a member to the distributor, instead of gossiping it. For news that begin at this node. */
export function handOver(ctx: Context, name: string): void {
  const { batched, distributor, rumours, roster, config, nowMs } = ctx;
  if (distributor === undefined || distributor === roster.self) return;
  const part = rumours.remove(name);
  if (part === undefined) return;
  const waitMs = WAIT_ROUNDS * config.probeIntervalMs * Math.max(ctx.slowdown, ctx.stretch);
  batched.handedOver.set(name, { part, untilMs: nowMs + waitMs });
  ctx.schedule({ kind: "batch-missing" }, waitMs);
  sendParts(ctx, roster.addressOf(distributor), [part]);
}

/** Gossips the news that the distributor has not sent in time. */
export function takeBack({ batched, rumours }: Context, dueMs: number): void {
  for (const [name, { part, untilMs }] of batched.handedOver) {
    if (untilMs > dueMs) continue;
    batched.handedOver.delete(name);
    rumours.put(name, part);
  }
}

/** Call it when a message of a batch was handled. All members get it, so this node stops its own gossip of it, unless it knows better. */
export function noteBatched(ctx: Context, message: AliveMessage | DeadMessage): void {
  const { batched, roster, hasLeft } = ctx;
  const { name, incarnation } = message.type === "alive" ? message.announcement : message;
  if (batched.received.has(name)) return;
  const slot = roster.find(name);
  if (hasLeft || slot === undefined || incarnation !== roster.incarnationOf(slot)) return;
  if (message.type === "alive" && !roster.isAlive(slot)) return;
  const part = ctx.dropNews(name);
  if (part !== undefined) batched.received.put(name, part);
}

/** Repeats the last batches for a member whose view differs. What is news to it spreads from there by gossip. */
export function repeatBatches(ctx: Context, slot: Slot): void {
  const { received } = ctx.batched;
  let left = received.size;
  for (let packets = 0; left > 0 && packets < batchPacketsMax; packets += 1)
    left -= sendQueued(ctx, ctx.roster.addressOf(slot), received, REPEATS);
}
