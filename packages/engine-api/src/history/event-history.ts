import type { Caller, ChangeEvent, SwarmStore } from "@waggle/swarm-state";
import { EVENTS_MEMORY_BYTES, OBJECT_EVENTS_MAX, TASK_EVENTS_MAX } from "../limits.ts";
import { eventOf, eventOfAction, type SwarmEvent } from "./swarm-event.ts";
import { visibleEvent } from "./visible-event.ts";

/**
 * Which part of the history to read. Tasks have their own limit, so that their many events do not
 * displace the others.
 */
export interface EventKinds {
  readonly tasks: boolean;
  readonly others: boolean;
}

/**
 * The recent events of the swarm on one manager. All managers have the same events with the same
 * times.
 */
export interface EventHistory {
  /** Time of the last change that this manager has applied, in Unix microseconds. */
  readonly latestUs: number;
  readonly isClosed: boolean;
  /** The first `max` events after `timeUs` that are still kept, oldest first. */
  after(timeUs: number, kinds: EventKinds, max: number): readonly SwarmEvent[];
  /** The event as a user sees it. `undefined` if it belongs to a stack that is hidden from them. */
  visibleTo(caller: Caller | undefined, event: SwarmEvent): SwarmEvent | undefined;
  /** All events after this time are kept. */
  lostUntilUs(kinds: EventKinds): number;
  /**
   * Calls `listener` after each change, and when the history is closed. Returns an unsubscribe
   * function.
   */
  subscribe(listener: () => void): () => void;
  /** Ends all streams of events. Call it when the manager stops. */
  close(): void;
}

/**
 * Records the events of a store. Create it before the store applies its log: then the history
 * survives a restart.
 * @param options `memoryBytes` is the memory of the machine. With less than 4 GB, the history is
 *   shorter in proportion.
 */
export function createEventHistory(
  store: Pick<SwarmStore, "subscribe" | "view">,
  { memoryBytes = Infinity }: { readonly memoryBytes?: number | undefined } = {},
): EventHistory {
  return new History(store, Math.min(1, memoryBytes / EVENTS_MEMORY_BYTES));
}

class History implements EventHistory {
  latestUs = 0;
  isClosed = false;
  readonly #store: Pick<SwarmStore, "view">;
  readonly #tasks: EventRing;
  readonly #others: EventRing;
  readonly #listeners = new Set<() => void>();
  readonly #unsubscribe: () => void;

  constructor(store: Pick<SwarmStore, "subscribe" | "view">, share: number) {
    this.#store = store;
    this.#tasks = new EventRing(Math.ceil(TASK_EVENTS_MAX * share));
    this.#others = new EventRing(Math.ceil(OBJECT_EVENTS_MAX * share));
    this.#unsubscribe = store.subscribe((event) => this.#record(event));
  }

  after(timeUs: number, kinds: EventKinds, max: number): readonly SwarmEvent[] {
    return this.#rings(kinds)
      .flatMap((ring) => ring.after(timeUs, max))
      .sort((a, b) => a.timeUs - b.timeUs)
      .slice(0, max);
  }

  visibleTo(caller: Caller | undefined, event: SwarmEvent): SwarmEvent | undefined {
    return caller === undefined ? event : visibleEvent(this.#store.view(), caller, event);
  }

  lostUntilUs(kinds: EventKinds): number {
    return Math.max(...this.#rings(kinds).map((ring) => ring.lostUntilUs));
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  close(): void {
    this.isClosed = true;
    this.#unsubscribe();
    this.#notify();
  }

  #record(entry: ChangeEvent): void {
    const { changes, restored, user, action, timeUs = this.latestUs + changes.length } = entry;
    this.latestUs = timeUs;
    if (restored) for (const ring of [this.#tasks, this.#others]) ring.reset(timeUs);
    let changeUs = timeUs - changes.length - (action === undefined ? 0 : 1);
    for (const change of changes) {
      const event = eventOf(change, ++changeUs, user);
      if (event !== undefined) (event.type === "task" ? this.#tasks : this.#others).push(event);
    }
    if (action !== undefined) this.#others.push(eventOfAction(action, timeUs, user ?? ""));
    this.#notify();
  }

  #rings({ tasks, others }: EventKinds): EventRing[] {
    return [...(tasks ? [this.#tasks] : []), ...(others ? [this.#others] : [])];
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}

/** The newest events, in the order of their times. */
class EventRing {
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
