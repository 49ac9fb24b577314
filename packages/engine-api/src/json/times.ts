const NANOSECONDS_PER_MILLISECOND = 1_000_000;

/**
 * The years 1 to 9999, which Go can parse. A node with a wrong clock must not make a whole list
 * unreadable.
 */
const TIME_MS_MIN = -62_135_596_800_000;
const TIME_MS_MAX = 253_402_300_799_999;

/**
 * RFC 3339 in UTC with milliseconds. Times that Go cannot parse are replaced by the nearest
 * possible one.
 */
export function toFixedWidthTime(ms: number): string {
  return new Date(Math.min(Math.max(ms, TIME_MS_MIN), TIME_MS_MAX)).toISOString();
}

/** RFC 3339 in UTC without trailing zeros, as Go formats times. */
export function toTime(ms: number): string {
  return toFixedWidthTime(ms).replace(/\.?0+Z$/, "Z");
}

/** Like {@link toTime}, for a time that may be missing. */
export function toOptionalTime(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : toTime(ms);
}

/**
 * Returns an integer, since Go does not parse fractions here. Reverses `fromNanoseconds` exactly.
 */
export function toNanoseconds(ms: number): number {
  return Math.round(ms * NANOSECONDS_PER_MILLISECOND);
}

/** Up to this value (26 days) both conversions are exact to the nanosecond. */
const EXACT_NANOSECONDS_MAX = 2 ** 51;

/**
 * Keeps fractions of a millisecond. Durations too long for exact nanoseconds in a double are
 * rounded to milliseconds, so that a spec that a client reads and sends back is unchanged and
 * restarts nothing.
 */
export function fromNanoseconds(nanoseconds: number): number {
  const ms = nanoseconds / NANOSECONDS_PER_MILLISECOND;
  return Math.abs(nanoseconds) > EXACT_NANOSECONDS_MAX ? Math.round(ms) : ms;
}
