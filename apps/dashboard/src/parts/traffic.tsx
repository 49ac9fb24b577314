import type { RouteCountsJson, RouteJson, RouteTrafficJson } from "@waggle/client";
import { endpoints, type QueryValues } from "@waggle/client/internal/endpoints";
import { useRef } from "preact/hooks";
import { nowMs } from "../data/clock.ts";
import { apiUrl } from "../data/endpoints.ts";
import { useJson } from "../data/use-json.ts";
import { count, formatNumber } from "../format.ts";
import { NOTICE_NODES_MAX } from "../limits.ts";
import { Unknown } from "./basics.tsx";

type Counter = "Requests" | "ServerErrors";

/**
 * Two columns for a table of routes, and a note for below it. `selection` is the query of
 * `GET /routes/traffic`.
 */
export function useTraffic(selection: QueryValues<typeof endpoints.getRouteTraffic>) {
  const url = apiUrl(endpoints.getRouteTraffic, { query: selection });
  const { data, error } = useJson(url, nowMs.value);
  const answers = useRef<readonly (RouteTrafficJson | undefined)[]>([]);
  if (data !== answers.current[0]) answers.current = [data, answers.current[0]];
  const [, before] = answers.current;
  const cell = (counter: Counter) => (route: RouteJson) => {
    if (data === undefined && error === undefined) return "…";
    const counts = countsOf(data, route);
    if (data === undefined || counts === undefined) return <Unknown />;
    const rate = before && ratePerMinute(before, data, route, counter);
    const isAlarming = counter === "ServerErrors" && rate !== undefined && rate > 0;
    return (
      <span title={titleOf(counts, counter)}>
        {formatNumber(counts[counter])}{" "}
        {rate !== undefined && rate > 0 && (
          <span class={isAlarming ? "badge bad" : "muted"}>+{formatNumber(rate)}/min</span>
        )}
      </span>
    );
  };
  return {
    columns: { Requests: cell("Requests"), Errors: cell("ServerErrors") },
    note: missingText(data?.Missing ?? []),
  };
}

function countsOf(traffic: RouteTrafficJson | undefined, route: RouteJson) {
  return traffic?.Routes.find(({ Host, Path }) => Host === route.Host && Path === route.Path);
}

function titleOf({ ClientErrors: refused }: RouteCountsJson, counter: Counter): string {
  return counter === "Requests"
    ? `Since the start of each node's relay. ${formatNumber(refused)} had a status 4xx.`
    : "Requests with a status 5xx";
}

/** Computes a rate from two samples, which must cover the same nodes. */
function ratePerMinute(
  before: RouteTrafficJson,
  now: RouteTrafficJson,
  route: RouteJson,
  counter: Counter,
): number | undefined {
  const [first, last] = [countsOf(before, route), countsOf(now, route)];
  const isComparable = JSON.stringify(before.Missing) === JSON.stringify(now.Missing);
  if (first === undefined || last === undefined || !isComparable) return undefined;
  return Math.round(((last[counter] - first[counter]) * 60_000) / Math.max(1, now.At - before.At));
}

function missingText(missing: RouteTrafficJson["Missing"]): string {
  if (missing.length === 0) return "";
  const names = missing.map(({ Hostname, Reason }) => `${Hostname} (${Reason})`);
  const rest = names.splice(NOTICE_NODES_MAX);
  const more = rest.length === 0 ? "" : ` and ${count(rest.length, "more node")}`;
  return `The requests through ${names.join(", ")}${more} are unknown.`;
}
