import type { Logger } from "@waggle/node";
import { pino } from "pino";

export type LogLevel = keyof Logger | "silent";

/** Converts an error to plain data, because JSON would omit its name and message. */
function errorFacts(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const { name, message } = error;
  return { ...Object.fromEntries(Object.entries(error)), name, message };
}

/** Writes JSON lines to stderr. */
export function createLogger(level: LogLevel): Logger {
  const lines = pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      serializers: { error: errorFacts },
    },
    pino.destination({ dest: 2, sync: true }),
  );
  const at =
    (name: keyof Logger): Logger["info"] =>
    (message, fields = {}) =>
      lines[name](fields, message);
  return { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
}
