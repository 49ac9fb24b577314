/**
 * One direction of a request or an upgraded connection. It has a backlog while its receiver is
 * slower than its sender.
 */
export interface Flow {
  /** The network of its client. */
  readonly client: string;
  /** Ends the request, and frees its buffers. */
  readonly drop: () => void;
}

/**
 * Limits the memory in the full buffers of one process. A backlog takes several times as much as a
 * connection. Few connections have one, so this memory is counted only while it is used.
 */
export class Backlogs {
  /** The flow that has made no progress for the longest time is first. */
  readonly #bytesOf = new Map<Flow, number>();
  readonly #bytesMax: () => number;
  #bytes = 0;

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  /** Accounts for a flow's backlog. Drops other flows if the memory budget is exhausted. */
  add(flow: Flow, bytes: number): void {
    if (this.#bytesOf.has(flow)) return;
    this.#bytesOf.set(flow, bytes);
    this.#bytes += bytes;
    while (this.#bytes > this.#bytesMax() && this.#bytesOf.size > 1) {
      // If one client has most of the backlogs, its own are dropped.
      const all = [...this.#bytesOf.keys()];
      const own = all.filter(({ client }) => client === flow.client);
      const [oldest = flow] = own.length > all.length / 2 ? own : all;
      this.remove(oldest);
      oldest.drop();
    }
  }

  remove(flow: Flow): void {
    this.#bytes -= this.#bytesOf.get(flow) ?? 0;
    this.#bytesOf.delete(flow);
  }
}
