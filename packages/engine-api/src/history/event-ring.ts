import type { SwarmEvent } from "./swarm-event.ts";

/** The newest events, in the order of their times. */
export class EventRing {
  /** Time of the last event that is no longer kept. */
  lostUntilUs: number;
  readonly #capacity: number;
  #events: SwarmEvent[] = [];
  /** Position of the oldest event. */
  #start = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
    this.lostUntilUs = -Infinity;
  }

  push(event: SwarmEvent): void {
    if (this.#events.length < this.#capacity) {
      this.#events.push(event);
      return;
    }
    this.lostUntilUs = this.#at(0)?.timeUs ?? this.lostUntilUs;
    this.#events[this.#start] = event;
    this.#start = (this.#start + 1) % this.#capacity;
  }

  /** Forgets all events. Those until `timeUs` count as lost. */
  reset(timeUs: number): void {
    this.#events = [];
    this.#start = 0;
    this.lostUntilUs = timeUs;
  }

  /** The first `max` events after `timeUs`. */
  after(timeUs: number, max: number): SwarmEvent[] {
    let low = 0;
    for (let high = this.#events.length; low < high;) {
      const middle = (low + high) >>> 1;
      if ((this.#at(middle)?.timeUs ?? Infinity) > timeUs) high = middle;
      else low = middle + 1;
    }
    const length = Math.min(max, this.#events.length - low);
    return Array.from({ length }, (_, at) => this.#at(low + at)).filter(
      (event) => event !== undefined,
    );
  }

  #at(position: number): SwarmEvent | undefined {
    return this.#events[(this.#start + position) % this.#capacity];
  }
}
