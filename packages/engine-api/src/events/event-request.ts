import { EngineApiError } from "../errors.ts";
import { type Filters, matchesAny, matchesLabels, parseFilters } from "../filters.ts";
import type { EventKinds } from "../history/event-history.ts";
import { SWARM_EVENT_TYPES, type SwarmEvent } from "../history/swarm-event.ts";
import { timeParameter } from "../http/query.ts";

/** A client's event query. Times are Unix microseconds, and both bounds are inclusive. */
export interface EventRequest {
  readonly sinceUs: number | undefined;
  readonly untilUs: number | undefined;
  readonly filters: Filters;
  /** Which events of the swarm can match the filters. */
  readonly kinds: EventKinds;
  /** Whether events of the node's Docker Engine can match. */
  readonly wantsLocal: boolean;
}

/**
 * As in Docker, these filters match the start of the id or name of any object: `service=web` finds
 * `web.1.…` too.
 */
const NAME_FILTERS = [...SWARM_EVENT_TYPES, "container", "plugin", "daemon"];

/** @throws EngineApiError 400 */
export function readEventRequest(query: URLSearchParams): EventRequest {
  const sinceUs = microseconds(query, "since", Math.ceil);
  const untilUs = microseconds(query, "until", Math.floor);
  const [since, until] = [query.get("since"), query.get("until")];
  if (untilUs !== undefined && Number(since) > Number(until)) {
    throw new EngineApiError(
      400,
      `\`since\` time (${since}) cannot be after \`until\` time (${until})`,
    );
  }
  // Docker ignores unknown filters of events, unlike those of lists.
  const filters = parseFilters(query);
  const has = (key: string): boolean => (filters.get(key) ?? []).length > 0;
  const hasType = (matches: (type: string) => boolean): boolean =>
    matchesAny(filters, "type", matches);
  const inScope = (scope: string): boolean =>
    matchesAny(filters, "scope", (given) => given === scope);
  const wantsSwarm = inScope("swarm") && !has("image");
  const kinds = {
    tasks: wantsSwarm && hasType((type) => type === "task"),
    others:
      wantsSwarm &&
      !has("task") &&
      hasType((type) => type !== "task" && SWARM_EVENT_TYPES.includes(type)),
  };
  const wantsLocal =
    inScope("local") &&
    !has("task") &&
    hasType((type) => ["network", "volume"].includes(type) || !SWARM_EVENT_TYPES.includes(type));
  return { sinceUs, untilUs, filters, kinds, wantsLocal };
}

/** Whether an event of the swarm passes the filters. */
export function matchesEvent(
  filters: Filters,
  { type, action, id, attributes }: SwarmEvent,
): boolean {
  if (filters.size === 0) return true;
  const isNamed = (key: string, start: string): boolean =>
    [id, attributes["name"], attributes[`${key}.id`]].some(
      (name) => name?.startsWith(start) === true,
    );
  return (
    matchesAny(filters, "type", (wanted) => wanted === type) &&
    matchesAny(filters, "event", (wanted) => wanted === action) &&
    matchesLabels(filters, "label", attributes) &&
    NAME_FILTERS.every((key) => matchesAny(filters, key, (start) => isNamed(key, start)))
  );
}

/**
 * Parses a time into microseconds. The digits are read in two parts, because a number cannot hold
 * nanoseconds.
 */
function microseconds(
  query: URLSearchParams,
  name: string,
  round: (value: number) => number,
): number | undefined {
  const text = query.get(name) ?? "";
  if (text === "") return undefined;
  timeParameter(query, name);
  const [seconds = "", fraction = ""] = text.split(".");
  const timeUs = Number(seconds) * 1e6 + round(Number(fraction.padEnd(9, "0")) / 1_000);
  return Math.min(timeUs, Number.MAX_SAFE_INTEGER);
}
