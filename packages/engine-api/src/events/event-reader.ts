import type { Caller } from "@waggle/swarm-state";
import type { EventHistory } from "../history/event-history.ts";
import { writeEvent } from "../history/swarm-event.ts";
import { EVENTS_PER_WRITE } from "../limits.ts";
import type { EngineEvent } from "./engine-events.ts";
import { type EventRequest, matchesEvent } from "./event-request.ts";

/** One client's position in the history. It has no queue, so a slow client needs no memory. */
export class EventReader {
  readonly #history: EventHistory;
  readonly #request: EventRequest;
  readonly #caller: Caller | undefined;
  /** Time of the last event that was read. */
  #cursorUs: number;
  /** The client knows that events until this time may be missing. */
  #reportedUs = -Infinity;
  #engineEvents: EngineEvent[] = [];

  constructor(history: EventHistory, request: EventRequest, caller?: Caller) {
    const { sinceUs, untilUs, kinds } = request;
    this.#history = history;
    this.#request = request;
    this.#caller = caller;
    this.#cursorUs = sinceUs === undefined ? history.latestUs : sinceUs - 1;
    if (sinceUs !== undefined || untilUs === undefined) return;
    // As in Docker, `until` alone asks for all that is kept.
    this.#cursorUs = 0;
    this.#reportedUs = history.lostUntilUs(kinds);
  }

  /** Whether the history has an event after `until`, so that no more can come before it. */
  get isPastUntil(): boolean {
    return this.#history.latestUs > (this.#request.untilUs ?? Infinity);
  }

  /** Merges the Docker Engine's past events with the swarm's by time. */
  include(events: readonly EngineEvent[]): void {
    this.#engineEvents = [...events];
  }

  /** The next lines; empty if no event matched. `undefined` if everything was read. */
  next(): string | undefined {
    const { kinds, filters, untilUs = Infinity } = this.#request;
    const gap = this.#lostEvents();
    const events = this.#history
      .after(this.#cursorUs, kinds, EVENTS_PER_WRITE)
      .filter(({ timeUs }) => timeUs <= untilUs);
    let lines = gap;
    for (const each of events) {
      this.#cursorUs = each.timeUs;
      const event = this.#history.visibleTo(this.#caller, each);
      if (event !== undefined && matchesEvent(filters, event)) {
        lines += this.#engineUntil(event.timeUs) + writeEvent(event);
      }
    }
    if (events.length > 0) return lines;
    lines += this.#engineUntil(Infinity);
    return lines === "" ? undefined : lines;
  }

  /**
   * Returns a `gap` event, which warns of missing events and bypasses all filters. Its time is the
   * reader's position, so a client that resumes there skips nothing.
   */
  gap(message: string): string {
    const timeUs = Math.max(this.#cursorUs, 0);
    return writeEvent({ timeUs, type: "swarm", action: "gap", id: "", attributes: { message } });
  }

  #lostEvents(): string {
    const { kinds, untilUs = Infinity } = this.#request;
    const lostUs = Math.min(this.#history.lostUntilUs(kinds), untilUs);
    if (lostUs <= Math.max(this.#cursorUs, this.#reportedUs)) return "";
    this.#reportedUs = lostUs;
    const time = new Date(Math.ceil(lostUs / 1_000)).toISOString();
    return this.gap(`this manager no longer has all events before ${time}: list the objects again`);
  }

  #engineUntil(timeUs: number): string {
    let lines = "";
    while (this.#engineEvents[0] !== undefined && this.#engineEvents[0].timeUs <= timeUs) {
      lines += this.#engineEvents.shift()?.line ?? "";
    }
    return lines;
  }
}
