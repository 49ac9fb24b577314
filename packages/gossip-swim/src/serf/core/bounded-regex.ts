import { CodecError } from "../../errors.ts";
import { expressionLengthMax, expressionStepsMax } from "./limits.ts";

/** A part of an expression: maps possible start positions to possible end positions. */
type Matcher = (starts: ReadonlySet<number>) => ReadonlySet<number>;

const isWord = (character: string): boolean => /\w/.test(character);
/**
 * Zero-width assertions, which test the characters on both sides of a position. Before the first
 * and after the last one, the character is empty.
 */
const assertions = new Map<string, (before: string, after: string) => boolean>([
  ["^", (before) => before === ""],
  ["$", (_before, after) => after === ""],
  ["\\b", (before, after) => isWord(before) !== isWord(after)],
  ["\\B", (before, after) => isWord(before) === isWord(after)],
]);

const groupStart = /\((?:\?:|(?!\?))/y;
const groupEnd = /\)/y;
const or = /\|/y;
const repetition = /(?:([*+?])|\{(\d+)(,?)(\d*)\})\??/y;
/** A character, escape or character class. */
const characterPattern = /\[\^?\]?(?:\\.|[^\]\\])*\]|\\[pP]\{\w+\}|\\x\w\w|\\.|[^\\[*+?()|]/suy;

/**
 * Whether a regular expression matches anywhere in a text. The expression comes from the network,
 * and the platform's engine can take years for a malicious one. This implementation follows all
 * paths in parallel and stops after a number of steps. It supports what Go and JavaScript have in
 * common.
 * @throws CodecError `unsupported`, `too-large`
 */
export function matchesRegex(text: string, expression: string): boolean {
  if (expression.length > expressionLengthMax) throw tooLarge();
  const characters = Array.from(text);
  const anywhere = new Set([...characters.keys(), characters.length]);
  return new Parser(expression, characters).parse()(anywhere).size > 0;
}

class Parser {
  readonly #source: string;
  readonly #characters: readonly string[];
  #at = 0;
  #steps = 0;

  constructor(source: string, characters: readonly string[]) {
    this.#source = source;
    this.#characters = characters;
  }

  parse(): Matcher {
    const all = this.#alternatives();
    if (this.#at < this.#source.length) throw this.#unsupported();
    return all;
  }

  #alternatives(): Matcher {
    const parts = [this.#sequence()];
    while (this.#take(or)) parts.push(this.#sequence());
    return (starts) => new Set(parts.flatMap((part) => [...part(starts)]));
  }

  #sequence(): Matcher {
    const parts: Matcher[] = [];
    while (this.#at < this.#source.length && !"|)".includes(this.#source.charAt(this.#at))) {
      parts.push(this.#repeated(this.#atom()));
    }
    return (starts) => parts.reduce((ends, part) => part(ends), starts);
  }

  #atom(): Matcher {
    if (this.#take(groupStart)) {
      const inside = this.#alternatives();
      if (!this.#take(groupEnd)) throw this.#unsupported();
      return inside;
    }
    if (this.#take(repetition)) throw this.#unsupported();
    const form = this.#take(characterPattern)?.[0];
    if (form === undefined) throw this.#unsupported();
    const characters = this.#characters;
    const assertion = assertions.get(form);
    if (assertion !== undefined) {
      return this.#where((at) => assertion(characters[at - 1] ?? "", characters[at] ?? ""), 0);
    }
    const matchesCharacter = this.#character(form);
    return this.#where((at) => at < characters.length && matchesCharacter(characters[at] ?? ""), 1);
  }

  /** Returns a matcher for one character. The platform's engine is safe for that. */
  #character(form: string): (character: string) => boolean {
    if (/^\\?[^\w\\[.]$|^\w$/su.test(form)) return (character) => character === form.slice(-1);
    // Only Go has classes such as [[:alpha:]].
    if (form.includes("[:")) throw this.#unsupported();
    try {
      const expression = new RegExp(`^${form}$`, "u");
      return (character) => expression.test(character);
    } catch {
      throw this.#unsupported();
    }
  }

  #repeated(part: Matcher): Matcher {
    const found = this.#take(repetition);
    if (found === undefined) return part;
    const [, sign, least, comma, most = ""] = found;
    const min = sign === undefined ? Number(least) : Number(sign === "+");
    const open = comma === "" ? min : Infinity;
    const bounded = most === "" ? open : Number(most);
    const max = sign === "?" ? 1 : bounded;
    return (starts) => {
      let ends = starts;
      for (let n = 0; n < min; n += 1) ends = this.#again(part, ends);
      const all = new Set(ends);
      for (let n = min; n < max && ends.size > 0; n += 1) {
        ends = new Set([...this.#again(part, ends)].filter((end) => !all.has(end)));
        for (const end of ends) all.add(end);
      }
      return all;
    };
  }

  #again(part: Matcher, starts: ReadonlySet<number>): ReadonlySet<number> {
    this.#count(1);
    return part(starts);
  }

  /** Matches positions where `holds` is true, and consumes `characters` characters. */
  #where(holds: (at: number) => boolean, characters: 0 | 1): Matcher {
    return (starts) => {
      this.#count(starts.size);
      return new Set([...starts].filter(holds).map((at) => at + characters));
    };
  }

  #take(form: RegExp): RegExpExecArray | undefined {
    form.lastIndex = this.#at;
    const found = form.exec(this.#source) ?? undefined;
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  #count(steps: number): void {
    this.#steps += steps;
    if (this.#steps > expressionStepsMax) throw tooLarge();
  }

  #unsupported(): CodecError {
    return new CodecError("unsupported", `unsupported regular expression: ${this.#source}`);
  }
}

function tooLarge(): CodecError {
  return new CodecError("too-large", "matching the regular expression takes too many steps");
}
