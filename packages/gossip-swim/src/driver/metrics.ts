import type { CoreEvent, MemberEvent } from "../events.ts";
import type { MemberState } from "../member.ts";
import type { SwimDriver } from "./driver.ts";

/**
 * A registry for metrics. An adapter for any metrics library takes a few lines. Each name is
 * registered once.
 */
export interface Metrics {
  /** A number that only increases. */
  counter(name: string, help: string): { add(by: number): void };
  /** A number that goes up and down. `read` is called for each scrape. */
  gauge(name: string, help: string, read: () => number): void;
  /** A distribution of values. `buckets` are upper bounds in ascending order, without infinity. */
  histogram(
    name: string,
    help: string,
    buckets: readonly number[],
  ): { observe(value: number): void };
}

const STATES: readonly MemberState[] = ["alive", "suspect", "dead", "left"];

const EVENTS: Readonly<Record<MemberEvent["type"] | "accused", string>> = {
  join: "Members that joined or came back",
  update: "Changes of a member's address, meta or versions",
  suspect: "Suspicions of other members",
  refuted: "Suspicions that were refuted",
  failed: "Members that were declared dead",
  leave: "Members that left gracefully",
  accused: "How often other members suspected this node or declared it dead",
};

/**
 * Histogram buckets for stalls, from pauses that other members notice to those that get this node
 * declared dead.
 */
const STALL_SECONDS = [0.5, 1, 2, 5, 10, 30];

/** Counters of the driver. */
const TOTALS = [
  ["packetsSent", "packets_sent", "Packets sent"],
  ["packetsReceived", "packets_received", "Packets received"],
  ["malformed", "malformed", "Packets and messages that could not be decoded"],
] as const;

/** Records what a driver does. */
export interface Meter {
  onEvent(event: MemberEvent | CoreEvent): void;
  /** Adds the changes of the driver's counters since the last call. Call it after each input. */
  updateCounters(): void;
}

/** Registers the metrics of a driver. */
export function createMeter(driver: SwimDriver, metrics: Metrics): Meter {
  const health = (): number => driver.counts().health;
  metrics.gauge("swim_health_score", "Local health: 0 is healthy, higher is worse", health);
  const queued = (): number => driver.counts().queued;
  metrics.gauge("swim_queued_messages", "Messages that wait for gossip", queued);
  for (const state of STATES) {
    const read = (): number => driver.counts().members[state];
    metrics.gauge(`swim_members_${state}`, `Members in state ${state}, including this node`, read);
  }
  const counters = new Map<string, { add(by: number): void }>();
  for (const [type, help] of Object.entries(EVENTS)) {
    counters.set(type, metrics.counter(`swim_${type}_total`, help));
  }
  const help = "Duration of detected stalls of this process";
  const stalls = metrics.histogram("swim_stall_seconds", help, STALL_SECONDS);
  const totals = TOTALS.map(([key, name, what]) => ({
    ...{ key, counted: 0, counter: metrics.counter(`swim_${name}_total`, what) },
  }));
  return {
    onEvent: (event) => {
      counters.get(event.type)?.add(1);
      if (event.type === "stalled") stalls.observe(event.lateMs / 1000);
    },
    updateCounters: () => {
      const counts = driver.counts();
      for (const total of totals) {
        const news = counts[total.key] - total.counted;
        total.counted += news;
        if (news > 0) total.counter.add(news);
      }
    },
  };
}
