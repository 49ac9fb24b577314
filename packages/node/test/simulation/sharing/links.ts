import type { LinkModel, SentFrame, SimulatedSwarm } from "../../../src/testing/index.ts";

/** 1 Gbit/s. */
export const LINK_BYTES_PER_MS = 125_000;

/** What each stream keeps in the queue of a link. */
const WINDOW_BYTES = 256 * 1024;

/** Smaller frames are requests and keepalives. */
const BULK_BYTES_MIN = 1_000;

/** One direction of a host's link. It sends frames in the order of their arrival. */
class Link {
  bytesPerMs = LINK_BYTES_PER_MS;
  /** The traffic that its queue holds. */
  queueMsMax = 1_000;
  freeAtMs = 0;
  streams = 0;
  streamsMax = 0;
  bytes = 0;

  get queueMs(): number {
    return Math.min(this.queueMsMax, (this.streams * WINDOW_BYTES) / this.bytesPerMs);
  }
}

/**
 * Gives each host a link of 1 Gbit/s in each direction. Only blobs fill it, and all other packets
 * wait in its queue. Each byte of a blob counts `scale` times, so that small blobs stand for large
 * ones. Frames and pieces are then coarser than real ones, which delays each hop more.
 */
export class Links implements LinkModel {
  /** The IP addresses of hosts that change a byte in each frame of a blob. */
  readonly liars = new Set<string>();
  /** The longest time that a packet of these hosts has waited in queues. */
  readonly longestQueueMs = new Map<string, number>();
  readonly #swarm: SimulatedSwarm;
  readonly #scale: number;
  readonly #links = new Map<string, Link>();

  constructor(swarm: SimulatedSwarm, scale: number) {
    this.#swarm = swarm;
    this.#scale = scale;
    swarm.network.limit(this);
  }

  up({ ip }: { ip: string }): Link {
    return this.#link(`${ip} up`);
  }

  down({ ip }: { ip: string }): Link {
    return this.#link(`${ip} down`);
  }

  /** Slows the links of these hosts down. Their queues hold 100 ms, as in the benchmark. */
  limit(hosts: readonly { ip: string }[], upMegabits: number, downMegabits = upMegabits): void {
    for (const host of hosts) {
      Object.assign(this.up(host), { bytesPerMs: upMegabits * 125, queueMsMax: 100 });
      Object.assign(this.down(host), { bytesPerMs: downMegabits * 125, queueMsMax: 100 });
    }
  }

  transmit({ protocol, bytes }: SentFrame, from: string, to: string): Promise<void> | undefined {
    if (!protocol.endsWith("blobs/1") || bytes.length < BULK_BYTES_MIN) return undefined;
    if (this.liars.has(from)) bytes[bytes.length - 1]! ^= 1;
    const { nowMs } = this.#swarm;
    const ends = [this.up({ ip: from }), this.down({ ip: to })];
    for (const link of ends) {
      const sendMs = (bytes.length * this.#scale) / link.bytesPerMs;
      link.freeAtMs = Math.max(link.freeAtMs, nowMs) + sendMs;
      link.streams += 1;
      link.streamsMax = Math.max(link.streamsMax, link.streams);
      link.bytes += bytes.length;
    }
    return this.#swarm.sleep(Math.max(...ends.map((link) => link.freeAtMs)) - nowMs).then(() => {
      for (const link of ends) link.streams -= 1;
    });
  }

  queueMs(from: string, to: string): number {
    const ms = this.up({ ip: from }).queueMs + this.down({ ip: to }).queueMs;
    if (ms > (this.longestQueueMs.get(from) ?? 0)) this.longestQueueMs.set(from, ms);
    return ms;
  }

  #link(name: string): Link {
    const link = this.#links.get(name) ?? new Link();
    this.#links.set(name, link);
    return link;
  }
}
