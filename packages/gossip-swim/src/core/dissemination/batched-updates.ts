import { BroadcastQueue } from "./queue.ts";

interface DelegatedUpdate {
  readonly part: Uint8Array;
  readonly untilMs: number;
}

/**
 * Membership updates that the distributor delivers in batches instead of by gossip, keyed by member
 * name.
 */
export class BatchedUpdates {
  /** On the distributor: updates queued for the next batch. */
  readonly collected: BroadcastQueue = new BroadcastQueue();
  /** On other members: updates sent to the distributor for delivery. */
  readonly handedOver: Map<string, DelegatedUpdate> = new Map<string, DelegatedUpdate>();
  /** Updates received in batches, retained until the ring successor is known to have them. */
  received: BroadcastQueue = new BroadcastQueue();
  /**
   * Whether the current packet is a batch. If so, its updates about other members go directly into
   * `received`.
   */
  isArriving = false;

  /**
   * Removes the update about a member from all batch queues. Returns it, unless a batch has already
   * delivered it.
   */
  remove(name: string): Uint8Array | undefined {
    const part = this.handedOver.get(name)?.part;
    this.handedOver.delete(name);
    this.received.remove(name);
    return part ?? this.collected.remove(name);
  }

  forgetReceived(): void {
    if (this.received.size > 0) this.received = new BroadcastQueue();
  }
}
