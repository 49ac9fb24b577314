// Masks secret values in text that is quoted from a task or a build.
import { encodeUtf8 } from "./utf8.ts";

/** A value that quoted text must not contain. */
export interface NamedValue {
  /** Shown in place of the value. */
  readonly name: string;
  readonly value: string;
  /**
   * - `secret`: a secret or a password.
   * - `stored`: a stored variable. It is masked unless it is a plain word or a number.
   * - `variable`: any other variable. It is masked if its name is that of a secret.
   *
   * The password of a URL is masked in all kinds.
   */
  readonly kind: "secret" | "stored" | "variable";
}

/** Replaces each secret value in the text with `[value of NAME]`. */
export type Mask = (text: string) => string;

type Needle = Pick<NamedValue, "name" | "value">;

interface Match {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/** A shorter value would match by chance. */
const MASKED_CHARS_MIN = 6;
/** A shorter value is masked only where it is a whole word. */
const DISTINCTIVE_CHARS_MIN = 12;
/** A text of this length may have been cut off, as the output of a health check is. */
const CUT_CHARS_MIN = 200;
/** Later lines of a value are not searched for. This bounds the work. */
const LINES_MAX = 1_000;

const SECRET_NAME =
  /(?:pass(?:word|wd|phrase)?|_pwd?|secret|token|key(?:_base)?|salt|credentials?)$/i;
/** Masking these passwords would garble ordinary messages, and so reveal them. */
const COMMON_WORD = /^(?:password|secret|postgres|example|default|enabled|disabled|required)$/i;
const PLAIN_VALUE = /^(?:[a-z]{1,11}|[A-Z]{1,11}|v?[\d.]{1,11}|.{1,7})$/;
/** The password of a URL, up to the first `@` and up to the last one. */
const URL_PASSWORD = /:\/\/[^\s/:]{0,256}:(?=(\S{1,512})@)([^\s@]*)/g;
/** A line of an environment, INI, YAML or JSON file. */
const SETTING = /^(?:export )?"?([\w.-]+)"? ?[=:] ?["']?(.*?)["']?,?$/;
/** A character in percent-encoding or after a backslash, or else any single one. */
const CHARACTER = /%[c-f][\da-f](?:%[89ab][\da-f])+|%[0-7][\da-f]|\\u[\da-f]{4}|\\\W|./gis;

/**
 * Creates the mask for these values. It also finds each line of a value, a value that is
 * percent-encoded, escaped or in Base64, and the start of one at which a text was cut off.
 * @param publicTexts - Texts that everyone sees anyway, such as the name of an image. Values that
 *   are part of them stay.
 */
export function createMask(
  values: readonly NamedValue[],
  publicTexts: readonly string[] = [],
): Mask {
  const needles = values
    .flatMap((each) => secretParts(each).map((value) => ({ name: each.name, value })))
    .filter(({ value }) => value.length >= MASKED_CHARS_MIN && !COMMON_WORD.test(value))
    .filter(({ value }) => !publicTexts.some((text) => text.includes(value)))
    .flatMap(({ name, value }) => formsOf(value).map((form) => ({ name, value: form })));
  return (text) => replace(text, [...findAll(text, needles), ...findEncoded(text, needles)]);
}

/** The variables of a container, from their form `NAME=value`. */
export function namedVariables(env: readonly string[]): NamedValue[] {
  return env.map((entry) => {
    const [name = ""] = entry.split("=", 1);
    return { name, value: entry.slice(name.length + 1), kind: "variable" };
  });
}

function secretParts({ name, value, kind }: NamedValue): string[] {
  const passwords = [...value.matchAll(URL_PASSWORD)].flatMap((match) => match.slice(1));
  const inUrls = passwords.flatMap((password) => [password, decode(password).text]);
  const isSecret =
    kind === "secret" || SECRET_NAME.test(name) || (kind === "stored" && !PLAIN_VALUE.test(value));
  if (!isSecret) return inUrls;
  const lines = value.split("\n", LINES_MAX).map((line) => line.trim());
  const settings = lines.flatMap((line) => {
    const [, key = "", setting = ""] = SETTING.exec(line) ?? [];
    return SECRET_NAME.test(key) ? setting : [];
  });
  return [...new Set([value.trim(), ...lines, ...settings, ...inUrls])];
}

function formsOf(value: string): string[] {
  const base64 = encodeUtf8(value).toBase64({ omitPadding: true });
  return [...new Set([value, value.replaceAll(" ", "+"), base64])];
}

function* findAll(text: string, needles: readonly Needle[]): Generator<Match> {
  const isInWord = (at: number): boolean => /[a-z\d]/i.test(text.charAt(at));
  const cutAt = text.endsWith("…")
    ? text.length - 1
    : text.length < CUT_CHARS_MIN
      ? 0
      : text.length;
  for (const { name, value } of needles) {
    const head = value.slice(0, MASKED_CHARS_MIN);
    for (let start = text.indexOf(head); start >= 0; start = text.indexOf(head, start + 1)) {
      const end = start + value.length;
      if (text.startsWith(value, start)) {
        const isWord = !isInWord(start - 1) && !isInWord(end);
        if (isWord || value.length >= DISTINCTIVE_CHARS_MIN) yield { name, start, end };
      } else if (start < cutAt && cutAt < end) {
        if (value.startsWith(text.slice(start, cutAt))) yield { name, start, end: cutAt };
      }
    }
  }
}

function findEncoded(text: string, needles: readonly Needle[]): Match[] {
  if (!/[%\\]/.test(text)) return [];
  const { text: decoded, offsets } = decode(text);
  const original = (at: number): number => offsets[at] ?? text.length;
  return Array.from(findAll(decoded, needles), ({ name, start, end }) => ({
    name,
    start: original(start),
    end: original(end),
  }));
}

/** Undoes percent-encoding and escapes. `offsets` has the origin of each code unit. */
function decode(encoded: string): { readonly text: string; readonly offsets: readonly number[] } {
  let text = "";
  const offsets: number[] = [];
  for (const { 0: character, index } of encoded.matchAll(CHARACTER)) {
    text += decodeCharacter(character);
    while (offsets.length < text.length) offsets.push(index);
  }
  return { text, offsets };
}

function decodeCharacter(character: string): string {
  if (character.length <= 2) return character.slice(-1);
  if (character.startsWith("\\")) return String.fromCharCode(parseInt(character.slice(2), 16));
  try {
    return decodeURIComponent(character);
  } catch {
    return character;
  }
}

/** Overlapping matches become one, with the name of the first. */
function replace(text: string, matches: readonly Match[]): string {
  let masked = "";
  let at = 0;
  for (const { name, start, end } of matches.toSorted((a, b) => a.start - b.start)) {
    if (start >= at) masked += `${text.slice(at, start)}[value of ${name}]`;
    at = Math.max(at, end);
  }
  return masked + text.slice(at);
}
