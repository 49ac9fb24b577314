import type { Page } from "@waggle/swarm-manager";
import { EngineApiError } from "../errors.ts";
import { PAGE_OBJECTS_MAX } from "../limits.ts";

/** A query string from which only the parameters in `Name` can be read. */
export interface Query<Name extends string> extends URLSearchParams {
  get(name: Name): string | null;
  getAll(name: Name): string[];
  has(name: Name): boolean;
}

/** Docker treats these strings as false, ignoring case, and all others as true. */
const falseWords: readonly string[] = ["", "0", "no", "false", "none"];

export function booleanParameterValue(text: string): boolean {
  return !falseWords.includes(text.toLowerCase().trim());
}

export function booleanParameter<Name extends string>(
  query: Query<Name>,
  name: NoInfer<Name>,
): boolean {
  return booleanParameterValue(query.get(name) ?? "");
}

const goTrue: readonly string[] = ["1", "t", "T", "TRUE", "true", "True"];
const goFalse: readonly string[] = ["0", "f", "F", "FALSE", "false", "False"];

/**
 * Parses a boolean that Docker checks strictly. Absent and empty mean false.
 * @throws EngineApiError 400 if Go's `ParseBool` would not accept the value.
 */
export function strictBooleanParameter<Name extends string>(
  query: Query<Name>,
  name: NoInfer<Name>,
): boolean {
  const text = query.get(name) ?? "";
  if (text === "" || goFalse.includes(text)) return false;
  if (goTrue.includes(text)) return true;
  throw new EngineApiError(
    400,
    `invalid value for ${name}: ${text}: strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`,
  );
}

/** The parameter `version` of an update. @throws EngineApiError 400 with Docker's text. */
export function versionParameter(query: URLSearchParams, object: string): number {
  const text = query.get("version") ?? "";
  if (!/^\d{1,20}$/.test(text)) {
    throw new EngineApiError(
      400,
      `invalid ${object} version '${text}': strconv.ParseUint: parsing "${text}": invalid syntax`,
    );
  }
  return Number(text);
}

/** The parameters `limit` and `after` of a list. Docker has neither. @throws EngineApiError 400 */
export function pageParameters(query: URLSearchParams): Page {
  const limit = query.get("limit") ?? "";
  const after = query.get("after") ?? "";
  if (!/^([1-9]\d*)?$/.test(limit) || Number(limit) > PAGE_OBJECTS_MAX) {
    throw new EngineApiError(
      400,
      `invalid value for limit: ${limit}: expected a number from 1 to ${PAGE_OBJECTS_MAX}`,
    );
  }
  if (!/^([0-9a-z]{25})?$/.test(after)) {
    throw new EngineApiError(
      400,
      `invalid value for after: ${after}: expected the full id of the last object of the previous page`,
    );
  }
  return { after, limit: limit === "" ? undefined : Number(limit) };
}

/**
 * A time as `seconds` or `seconds.nanoseconds`, converted to milliseconds. `undefined` if it is
 * absent or 0.
 */
export function timeParameter<Name extends string>(
  query: Query<Name>,
  name: NoInfer<Name>,
): number | undefined {
  const text = query.get(name) ?? "";
  if (text === "" || text === "0") return undefined;
  if (!/^\d{1,12}(\.\d{1,9})?$/.test(text)) {
    throw new EngineApiError(400, `invalid value for "${name}": ${text}`);
  }
  return Number(text) * 1000;
}

const durationUnits: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};

/**
 * Parses the time of a prune filter: a duration before `nowMs` (`24h`, `1h30m`), Unix seconds, or
 * RFC 3339.
 * @throws EngineApiError 400
 */
export function parsePastTime(text: string, nowMs: number): number {
  if (/^\d{1,12}(\.\d{1,9})?$/.test(text)) return Number(text) * 1_000;
  if (/^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text)) {
    const parts = [...text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/g)];
    const duration = parts.reduce(
      (sum, [, amount, unit = ""]) => sum + Number(amount) * (durationUnits[unit] ?? 0),
      0,
    );
    return nowMs - duration;
  }
  const time = Date.parse(text);
  if (Number.isNaN(time)) throw new EngineApiError(400, `invalid filter 'until=${text}'`);
  return time;
}
