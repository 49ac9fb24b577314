import type { TemplateBudget } from "./budget.ts";
import { type Bytes, decode, toText } from "./bytes.ts";
import { invalid, type TemplateError } from "./errors.ts";
import { unquote } from "./quoting.ts";

const SPACES = " \t\r\n";
const SPACE = /[ \t\r\n]+/y;
const TRIM_BEFORE = /-[ \t\r\n]/y;
const CLOSE = /(?:[ \t\r\n]-)?\}\}/y;
const CLOSE_AFTER_SPACE = /(?:[ \t\r\n]+-?)?\}\}/y;
const QUOTED = /"(?:[^"\\\n]|\\[^\n])*"|'(?:[^'\\\n]|\\[^\n])*'/y;
const RAW = /`[^`]*`/y;
const NUMBER = /(?:[+-]|\.?\d)[\w.]*/y;
const INTEGER = /^[+-]?(?:0x(?:_?[\da-f])+|0b(?:_?[01])+|0o?(?:_?[0-7])+|0|[1-9](?:_?\d)*)$/i;
const NUMBER_LENGTH_MAX = 130;
const EXCERPT_BYTES = 12;

/** Reads the source of a template from left to right. Its methods throw TemplateError. */
export class Scanner {
  readonly #source: Bytes;
  readonly #budget: TemplateBudget;
  offset = 0;

  constructor(source: Bytes, budget: TemplateBudget) {
    budget.copy(source.length);
    this.#source = source;
    this.#budget = budget;
  }

  /** Whether the sticky pattern matches here. */
  sees(pattern: RegExp): boolean {
    pattern.lastIndex = this.offset;
    return pattern.test(this.#source);
  }

  /** Moves past a match of the sticky pattern, and returns it. */
  take(pattern: RegExp): Bytes | undefined {
    if (!this.sees(pattern)) return undefined;
    const start = this.offset;
    this.offset = pattern.lastIndex;
    return this.#source.slice(start, this.offset);
  }

  skipSpace(): boolean {
    return this.take(SPACE) !== undefined;
  }

  /** The text before the next action or comment. */
  text(): Bytes {
    const start = this.offset;
    const open = this.#source.indexOf("{{", start);
    let end = (this.offset = open < 0 ? this.#source.length : open);
    TRIM_BEFORE.lastIndex = end + 2;
    if (TRIM_BEFORE.test(this.#source)) {
      while (end > start && SPACES.includes(this.#source.charAt(end - 1))) end -= 1;
    }
    return this.#source.slice(start, end);
  }

  /** Moves into the action that follows a text, or past a comment. */
  open(): "action" | "comment" | "end" {
    if (this.offset === this.#source.length) return "end";
    this.#budget.step();
    this.offset += 2;
    this.take(TRIM_BEFORE);
    if (!this.#source.startsWith("/*", this.offset)) return "action";
    const end = this.#source.indexOf("*/", this.offset + 2);
    if (end >= 0) this.offset = end + 2;
    if (end < 0 || !this.sees(CLOSE)) throw invalid("a comment must end with */}}");
    this.close();
    return "comment";
  }

  seesClose(): boolean {
    return this.sees(CLOSE_AFTER_SPACE);
  }

  close(): void {
    const mark = this.take(CLOSE_AFTER_SPACE);
    if (mark === undefined) throw this.unexpected();
    if (mark.endsWith("-}}")) this.skipSpace();
  }

  /** A string, a character or an integer, if one follows. */
  literal(): Bytes | bigint | undefined {
    const raw = this.take(RAW);
    if (raw?.includes("\r") === true) this.#budget.scan(raw.length);
    if (raw !== undefined) return raw.slice(1, -1).replaceAll("\r", "");
    const number = this.take(NUMBER);
    if (number !== undefined) return integerOf(number);
    const quoted = this.take(QUOTED);
    if (quoted === undefined) return undefined;
    if (quoted.includes("\\")) this.#budget.scan(quoted.length);
    return quoted.startsWith('"') ? unquote(quoted) : pointOf(quoted);
  }

  unexpected(): TemplateError {
    const rest = this.#source.slice(this.offset, this.offset + EXCERPT_BYTES);
    if (!this.#source.includes("}}", this.offset)) return invalid("an action has no }}");
    return invalid(`unexpected ${JSON.stringify(toText(rest.replace(/\}\}[^]*/, "}}")))}`);
  }
}

function integerOf(text: string): bigint {
  if (text.length <= NUMBER_LENGTH_MAX && INTEGER.test(text)) {
    const size = BigInt(text.replace(/[+_-]/g, "").replace(/^0(?=\d)/, "0o"));
    const value = text.startsWith("-") ? -size : size;
    if (BigInt.asIntN(64, value) === value) return value;
  }
  throw invalid(
    `the number ${text.slice(0, 24)} is not supported: use an integer of 64 bits, or a string`,
  );
}

function pointOf(quoted: Bytes): bigint {
  const bytes = unquote(quoted);
  if (bytes.length === 1) return BigInt(bytes.charCodeAt(0));
  const [character, ...more] = /^'\\[x\d]/.test(quoted) ? "" : (decode(bytes) ?? "");
  if (character !== undefined && more.length === 0) return BigInt(character.codePointAt(0) ?? 0);
  throw invalid("single quotes hold one character: write a string in double quotes");
}
