import { onAbort } from "../../helpers/abort.ts";
import { isCount } from "../../helpers/values.ts";
import { EventQueue } from "../../core/event-queue.ts";
import { PerKind } from "../../core/tables.ts";
import { checkFlag, checkMethods, checkText, wrongArgument } from "../arguments.ts";
import { HISTORY_BYTES_MAX } from "../limits.ts";
import type { Member } from "../member.ts";
import type { StoreClock } from "../options.ts";
import type { RowChange } from "../row.ts";
import type { ObjectEvent, WatchOptions } from "../store.ts";
import { retainedBytes, type RowEvent, toObjectEvent } from "./events.ts";
import { EventHistory } from "./history.ts";
import { PrefixMap } from "./prefix-map.ts";
import type { ViewReads } from "./view-reads.ts";

/** How often a member with `requireLeader` watches checks that it has a leader. */
const LEADER_CHECK_MS = 250;
/** How long a new watch on a stopped member waits for its signal to abort, before it throws. */
const SHUTDOWN_GRACE_MS = 3_000;

const ALL_KINDS = "";

interface Watch {
  readonly after: number;
  readonly queue: EventQueue<ObjectEvent>;
}

interface Delivery {
  readonly event: ObjectEvent;
  readonly bytes: number;
}

/** The open watches of a member. An event costs time only for the watches that it matches. */
export class Watches {
  readonly #member: Member;
  readonly #clock: StoreClock;
  readonly #eventsMax: number;
  readonly #viewReads: ViewReads;
  readonly #history: EventHistory;
  readonly #all = new Set<Watch>();
  readonly #byKind = new PerKind(() => new PrefixMap<Watch>());
  readonly #requiringLeader = new Set<Watch>();
  #cancelLeaderCheck: (() => void) | undefined;

  constructor(member: Member, clock: StoreClock, eventsMax: number, viewReads: ViewReads) {
    this.#member = member;
    this.#clock = clock;
    this.#eventsMax = eventsMax;
    this.#viewReads = viewReads;
    this.#history = new EventHistory(eventsMax);
    onAbort(member.stopped, () => {
      const error = member.stopError();
      for (const { queue } of this.#requiringLeader) queue.end(error);
      // An orderly shutdown is no error.
      const failure = member.isRemovedOrFailed ? error : undefined;
      for (const { queue } of this.#all) queue.end(failure);
    });
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /** Opens a watch on a store whose state is at `index`. */
  open(options: WatchOptions, index: number): AsyncIterableIterator<ObjectEvent> {
    const { after = index, kind, prefix = "", signal, requireLeader = false } = options;
    if (!isCount(after)) throw wrongArgument("after", "an index", after);
    if (signal !== undefined) checkMethods("signal", signal, ["addEventListener"]);
    checkText("prefix", prefix);
    checkFlag("requireLeader", requireLeader);

    const limits = { eventsMax: this.#eventsMax, bytesMax: HISTORY_BYTES_MAX };
    const cleanups: (() => unknown)[] = [];
    const queue = new EventQueue<ObjectEvent>(limits, () => cleanups.forEach((each) => each()));
    const reads = options.after === undefined ? undefined : this.#viewReads.take(after, kind);
    const watch = { after: reads?.first ?? after, queue };
    const matches = ({ object }: RowChange): boolean =>
      object.kind === (kind ?? object.kind) && object.id.startsWith(prefix);
    const missed = this.#history
      .after(watch.after)
      ?.map((event) => ({ ...event, changes: event.changes.filter(matches) }))
      .filter(({ changes }) => changes.length > 0);
    // A view that was read again may have shown some of these changes, and not others.
    const isAmbiguous = (missed?.[0]?.index ?? Infinity) <= (reads?.last ?? 0);
    if (missed === undefined || isAmbiguous) {
      deliver(watch, deliveryOf({ index, changes: [], restored: true }));
      // Events up to that index may still be waiting for an asynchronous schema.
      watch.after = Math.max(after, index);
    } else for (const event of missed) deliver(watch, deliveryOf(event));

    this.#all.add(watch);
    cleanups.push(() => this.#all.delete(watch));
    cleanups.push(this.#byKind.of(kind ?? ALL_KINDS).add(prefix, watch));
    if (requireLeader) cleanups.push(this.#requireLeader(watch));
    cleanups.push(onAbort(signal, () => queue.cancel()));
    // On a stopped member, a quiet end would make a loop that reopens its watch spin.
    const member = this.#member;
    const error = requireLeader || member.stopped.aborted ? member.findLeaderError() : undefined;
    if (error !== undefined) {
      const mayAbortSoon = signal?.aborted === false && !requireLeader && !member.isRemovedOrFailed;
      if (mayAbortSoon) {
        cleanups.push(this.#clock.setTimer(SHUTDOWN_GRACE_MS, () => queue.end(error)));
      } else queue.end(error);
    }
    return queue.iterator;
  }

  publish(event: RowEvent): void {
    this.#history.add(event);
    if (this.#all.size === 0) return;
    if (event.restored) for (const watch of this.#all) deliver(watch, deliveryOf(event));
    const matched = new Map<Watch, RowChange[]>();
    for (const change of event.changes) {
      const collect = (watch: Watch): void => {
        if (matched.get(watch)?.push(change) === undefined) matched.set(watch, [change]);
      };
      const { kind, id } = change.object;
      this.#byKind.of(kind).forEachMatch(id, collect);
      this.#byKind.of(ALL_KINDS).forEachMatch(id, collect);
    }
    // The watches that match all changes share one event.
    let whole: Delivery | undefined;
    for (const [watch, changes] of matched) {
      const isWhole = changes.length === event.changes.length;
      deliver(watch, isWhole ? (whole ??= deliveryOf(event)) : deliveryOf({ ...event, changes }));
    }
  }

  /** Ends the watch when the leader is lost. Returns a function that stops checking. */
  #requireLeader(watch: Watch): () => void {
    if (this.#requiringLeader.add(watch).size === 1) this.#scheduleLeaderCheck(true);
    return () => {
      this.#requiringLeader.delete(watch);
      if (this.#requiringLeader.size === 0) this.#cancelLeaderCheck?.();
    };
  }

  /** Two checks in a row must fail, so that watches survive a leadership transfer. */
  #scheduleLeaderCheck(hadLeader: boolean): void {
    this.#cancelLeaderCheck = this.#clock.setTimer(LEADER_CHECK_MS, () => {
      const error = this.#member.findLeaderError();
      if (error === undefined || hadLeader) this.#scheduleLeaderCheck(error === undefined);
      else for (const { queue } of this.#requiringLeader) queue.end(error);
    });
  }
}

function deliveryOf(event: RowEvent): Delivery {
  return { event: toObjectEvent(event), bytes: retainedBytes(event) };
}

function deliver({ after, queue }: Watch, { event, bytes }: Delivery): void {
  if (event.index > after) queue.push(event, bytes);
}
