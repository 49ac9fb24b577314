import { HISTORY_BYTES_MAX } from "../limits.ts";
import { retainedBytes, type RowEvent } from "./events.ts";

/** The newest events, for watches that resume. */
export class EventHistory {
  readonly #eventsMax: number;
  /** The retained events by sequence number, starting at `#first`. */
  readonly #kept = new Map<number, { readonly event: RowEvent; readonly bytes: number }>();
  #first = 0;
  #bytes = 0;
  /** All events with a greater index are kept. */
  #completeAfter = 0;

  constructor(eventsMax: number) {
    this.#eventsMax = eventsMax;
  }

  add(event: RowEvent): void {
    const bytes = retainedBytes(event);
    this.#kept.set(this.#first + this.#kept.size, { event, bytes });
    this.#bytes += bytes;
    for (
      let oldest = this.#kept.get(this.#first);
      oldest !== undefined;
      oldest = this.#kept.get(this.#first)
    ) {
      // Events before a restore are of no use, because others are missing after them.
      if (
        !event.restored &&
        this.#kept.size <= this.#eventsMax &&
        this.#bytes <= HISTORY_BYTES_MAX
      ) {
        return;
      }
      this.#kept.delete(this.#first++);
      this.#bytes -= oldest.bytes;
      this.#completeAfter = oldest.event.index;
    }
  }

  /** The events after an index, or undefined if some of them are forgotten. */
  after(index: number): readonly RowEvent[] | undefined {
    if (index < this.#completeAfter) return undefined;
    const events: RowEvent[] = [];
    for (let at = this.#first + this.#kept.size - 1; ; at--) {
      const event = this.#kept.get(at)?.event;
      if (event === undefined || event.index <= index) return events.reverse();
      events.push(event);
    }
  }
}
