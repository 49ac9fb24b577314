import { EngineApiError } from "../errors.ts";
import { JSON_DEPTH_MAX, JSON_VALUES_MAX } from "../limits.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const OPENING_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSING_BRACKET = 0x5d;
const OPENING_BRACE = 0x7b;
const CLOSING_BRACE = 0x7d;

/**
 * Counts the values of a JSON text while it arrives. Parsing and checking a text with too many
 * values would block the event loop, and with it the manager's heartbeats.
 */
export class JsonCounter {
  readonly #valuesMax: number;
  #values = 1;
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  constructor(valuesMax: number = JSON_VALUES_MAX) {
    this.#valuesMax = valuesMax;
  }

  /**
   * Counts the next part.
   * @throws EngineApiError 413 for too many values, 400 for too many levels.
   */
  add(bytes: Uint8Array): void {
    for (const byte of bytes) {
      if (this.#isInString) this.#readCharacter(byte);
      else if (byte === QUOTE) this.#isInString = true;
      else if (byte === COMMA) this.#values += 1;
      else if (byte === OPENING_BRACE || byte === OPENING_BRACKET) this.#open();
      else if (byte === CLOSING_BRACE || byte === CLOSING_BRACKET) this.#depth -= 1;
    }
    if (this.#values > this.#valuesMax) {
      throw new EngineApiError(
        413,
        `the request body has more than ${this.#valuesMax} values. Nothing changed`,
      );
    }
  }

  #readCharacter(byte: number): void {
    if (this.#isEscaped) this.#isEscaped = false;
    else if (byte === BACKSLASH) this.#isEscaped = true;
    else if (byte === QUOTE) this.#isInString = false;
  }

  #open(): void {
    this.#values += 1;
    this.#depth += 1;
    if (this.#depth <= JSON_DEPTH_MAX) return;
    throw new EngineApiError(
      400,
      `the request body has more than ${JSON_DEPTH_MAX} levels of objects and lists. Nothing changed`,
    );
  }
}
