import type { NetworkSelection } from "@waggle/swarm-manager";
import type { Network } from "@waggle/swarm-state";
import { EngineApiError } from "../../errors.ts";
import {
  type Filters,
  filterValues,
  labelFilters,
  matchesAny,
  matchesLabels,
  parseFilters,
  withKnownWords,
} from "../../filters.ts";
import { booleanParameterValue } from "../../http/query.ts";

const networkFilterKeys = ["id", "name", "label", "driver", "scope", "type", "dangling"] as const;

/** Whether a swarm network matches. `isUsed` is called only if a filter needs it. */
export function matchesNetwork(
  network: Network,
  filters: Filters,
  isUsed: (network: Network) => boolean,
): boolean {
  const { id, spec } = network;
  return (
    matchesAny(filters, "id", (pattern) => matchesPattern(id, pattern)) &&
    matchesAny(filters, "name", (pattern) => matchesPattern(spec.name, pattern)) &&
    matchesLabels(filters, "label", spec.labels) &&
    matchesAny(filters, "driver", (driver) => driver === spec.driver.name) &&
    matchesAny(filters, "scope", (scope) => scope === "swarm") &&
    matchesAny(filters, "type", (type) => type === "custom") &&
    matchesAny(filters, "dangling", (wanted) => booleanParameterValue(wanted) !== isUsed(network))
  );
}

/** Selects at least the networks that match. */
export function networkSelection(filters: Filters): NetworkSelection {
  const parts = (key: string) =>
    filterValues(filters, key)?.map((text) => parsePattern(text).middle);
  return { idParts: parts("id"), nameParts: parts("name"), labels: labelFilters(filters, "label") };
}

/** Parses the filters of a list of networks. @throws EngineApiError */
export function parseNetworkFilters(query: URLSearchParams): Filters {
  const parsed = parseFilters(query, networkFilterKeys);
  const ofType = withKnownWords(parsed, "type", ["custom", "builtin"]);
  const dangling = parsed.get("dangling") ?? [];
  if (!dangling.every((value) => ["true", "1", "false", "0"].includes(value.toLowerCase()))) {
    throw new EngineApiError(400, `invalid filter 'dangling=[${dangling.join(" ")}]'`);
  }
  return withKnownWords(ofType, "scope", ["swarm", "local", "global"]);
}

/**
 * Docker accepts regular expressions here, mostly used to anchor a name. Only `^` and `$` are
 * supported, because a client's expression could block the event loop.
 */
function parsePattern(pattern: string): Readonly<Record<"start" | "middle" | "end", string>> {
  const [, start = "", middle = "", end = ""] = /^(\^?)(.*?)(\$?)$/s.exec(pattern) ?? [];
  if (/[\\^$*+?()[\]{}|]/.test(middle)) {
    throw new EngineApiError(
      400,
      `invalid filter '${pattern}': of regular expressions, only ^ at the start and $ at the end are supported`,
    );
  }
  return { start, middle, end };
}

function matchesPattern(text: string, pattern: string): boolean {
  const { start, middle, end } = parsePattern(pattern);
  if (start !== "" && end !== "") return text === middle;
  if (start !== "") return text.startsWith(middle);
  return end === "" ? text.includes(middle) : text.endsWith(middle);
}
