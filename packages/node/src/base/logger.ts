type Log = (message: string, fields?: Readonly<Record<string, unknown>>) => void;

/** A structured logger. `console` satisfies this interface. */
export interface Logger {
  readonly debug: Log;
  readonly info: Log;
  readonly warn: Log;
  readonly error: Log;
}

const ignore = (): void => undefined;

export const silentLogger: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore };
