import type { LogDriver } from "@waggle/swarm-state";
import { LOG_FILE_BYTES_MAX, LOG_FILE_BYTES_MIN } from "../limits.ts";

const UNITS: Readonly<Record<string, number>> = { "": 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 };

/** How the output of a task is kept. */
export interface LogSettings {
  readonly keepsOutput: boolean;
  /** Size at which the log is rotated. Two files are kept. */
  readonly fileBytesMax: number;
}

/**
 * Reads the log driver of a task's spec. Of its options, `max-size` and `max-file` count. As in
 * Docker, a log takes at most their product, and `max-file` is 1 by default. The API refuses other
 * drivers and options, but services from before 0.1.0 may have them.
 */
export function logSettings(driver: LogDriver | undefined): LogSettings {
  const { name = "", options = {} } = driver ?? {};
  const size = sizeOf(options["max-size"] ?? "");
  const files = Number(/^[1-9]\d{0,3}$/.exec(options["max-file"] ?? "")?.[0] ?? 1);
  return {
    keepsOutput: name !== "none",
    fileBytesMax:
      size === undefined
        ? LOG_FILE_BYTES_MAX
        : Math.max(LOG_FILE_BYTES_MIN, Math.floor((size * files) / 2)),
  };
}

/** `100`, `64k`, `10m` or `1g`, as Docker writes sizes. */
function sizeOf(text: string): number | undefined {
  const match = /^([1-9]\d{0,11})([kmg]?)b?$/i.exec(text);
  if (match === null) return undefined;
  const [, amount, unit = ""] = match;
  return Number(amount) * (UNITS[unit.toLowerCase()] ?? 1);
}
