import { BroadcastQueue } from "./queue.ts";

interface HandedOver {
  readonly part: Uint8Array;
  readonly untilMs: number;
}

/** The messages that spread in batches instead of by gossip, by member name. */
export class BatchedNews {
  /** On the distributor: those for the next batch. */
  readonly collected: BroadcastQueue = new BroadcastQueue();
  /** On other members: those that the distributor should send. */
  readonly handedOver: Map<string, HandedOver> = new Map<string, HandedOver>();
  /** Those that came in batches, until the next member on the ring is known to have them. */
  received: BroadcastQueue = new BroadcastQueue();
  /** Whether the packet that is being handled is a batch. Its news of other members then enter `received` directly. */
  isArriving = false;

  /** Returns the removed message, unless a batch has spread it already. */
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
