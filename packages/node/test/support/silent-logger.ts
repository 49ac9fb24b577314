import type { Logger } from "../../src/base/logger.ts";

/** A logger that prints nothing and records the texts of warnings and errors. */
export function createSilentLogger(): Logger & { readonly texts: string[] } {
  const texts: string[] = [];
  const keep = (text: string): void => {
    texts.push(text);
  };
  return { debug: () => undefined, info: () => undefined, warn: keep, error: keep, texts };
}
