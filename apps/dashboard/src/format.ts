const DAY_MS = 86_400_000;

/** Formatters take milliseconds to create, so they are created lazily. */
const numbers = once(() => new Intl.NumberFormat("en"));
const times = once(() => new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" }));
const datesAndTimes = once(
  () => new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" }),
);

const dates = once(() => new Intl.DateTimeFormat("en-GB", { dateStyle: "medium" }));

function once<T>(create: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= create());
}

/** Sorts `web.2` before `web.10`. */
export const { compare: compareNames } = new Intl.Collator("en", { numeric: true });

export function formatNumber(value: number): string {
  return numbers().format(value);
}

/** `1 task`, `2 tasks`. */
export function count(value: number, noun: string): string {
  return `${formatNumber(value)} ${noun}${value === 1 ? "" : "s"}`;
}

/** Formats a time, with the date only if it is more than half a day away. */
export function formatTime(ms: number): string {
  return (Math.abs(Date.now() - ms) < DAY_MS / 2 ? times() : datesAndTimes()).format(ms);
}

export function formatDate(ms: number): string {
  return dates().format(ms);
}

/** Formats a duration in its largest unit, such as `3 min`. */
export function formatDuration(ms: number): string {
  if (ms < 60_000) return `${Math.round(ms / 1_000)} s`;
  if (ms < 3_600_000) return `${Math.floor(ms / 60_000)} min`;
  return ms < DAY_MS ? `${Math.floor(ms / 3_600_000)} h` : count(Math.floor(ms / DAY_MS), "day");
}

export function formatBytes(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power] ?? ""}`;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
