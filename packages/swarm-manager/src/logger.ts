/**
 * Receives problems that the manager handled itself: structured data first, then the message. Must
 * not throw.
 */
export interface Logger {
  warn(facts: object, text: string): void;
}

/** Logs nothing. */
export const silentLogger: Logger = { warn: () => undefined };
