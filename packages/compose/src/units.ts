// Durations and sizes in Compose's format.
const NANOSECONDS: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3,
  μs: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
  d: 86_400e9,
  w: 604_800e9,
};

const DURATION_PART = /(\d+(?:\.\d*)?|\.\d+)(ns|[uµμm]s|[smhdw])/gy;

/** Returns the nanoseconds of a time such as `1m30s`, or undefined if it is not one. */
export function parseDuration(text: string): number | undefined {
  const unsigned = text.replace(/^[+-]/, "");
  if (unsigned === "0") return 0;
  let total = 0;
  let length = 0;
  for (const [part, amount, unit = ""] of unsigned.matchAll(DURATION_PART)) {
    total += Math.round(Number(amount) * (NANOSECONDS[unit] ?? 0));
    length += part.length;
  }
  if (length === 0 || length < unsigned.length || total >= 2 ** 63) return undefined;
  return text.startsWith("-") ? -total : total;
}

/** Writes nanoseconds as Go does: `1h0m0s`, `1.5s`, `500ms`. */
export function formatDuration(time: number): string {
  if (time < 0) return `-${formatDuration(-time)}`;
  if (time === 0) return "0s";
  if (time < 1e3) return `${time}ns`;
  if (time < 1e6) return `${time / 1e3}µs`;
  if (time < 1e9) return `${time / 1e6}ms`;
  const seconds = `${((time % 60e9) / 1e9).toFixed(9).replace(/\.?0+$/, "")}s`;
  const minutes = Math.floor(time / 60e9);
  if (minutes === 0) return seconds;
  return `${minutes >= 60 ? `${Math.floor(minutes / 60)}h` : ""}${minutes % 60}m${seconds}`;
}

/**
 * Returns the bytes of a size such as `512m` or `1.5GiB`, or undefined if it is not one. A kilobyte
 * has 1024 bytes.
 */
export function parseBytes(text: string): number | undefined {
  if (/^-\d+$/.test(text)) return Number(text);
  const match = /^\+?((?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?) ?(?:([kmgtp])(?:i?b)?|b)?$/i.exec(
    text,
  );
  if (match === null) return undefined;
  const power = " kmgtp".indexOf(match[2]?.toLowerCase() ?? " ");
  const bytes = Math.trunc(Number(match[1]) * 1024 ** power);
  return bytes < 2 ** 63 ? bytes : undefined;
}
