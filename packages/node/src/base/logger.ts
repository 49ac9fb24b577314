import { pino } from "pino";

/** Logs structured events. */
export interface Logger {
  debug(facts: object, text: string): void;
  info(facts: object, text: string): void;
  warn(facts: object, text: string): void;
  error(facts: object, text: string): void;
}

export type LogLevel = "debug" | "info" | "warn" | "error" | "silent";

/** JSON would omit the name and message of an error. */
function errorFacts(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const { name, message } = error;
  return { ...Object.fromEntries(Object.entries(error)), name, message };
}

/** Writes JSON lines to stderr. */
export function createLogger(level: LogLevel): Logger {
  return pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      serializers: { error: errorFacts },
    },
    pino.destination({ dest: 2, sync: true }),
  );
}
