import type { TemplateBudget } from "./budget.ts";
import { type Bytes, characterOf, charactersOf, hex, isAscii } from "./bytes.ts";
import { invalid } from "./errors.ts";
import { quote } from "./quoting.ts";
import { type CompositeValue, isComposite, isInteger, typeOf, type Value } from "./values.ts";

/** One `%` of a format, e.g. `%-8.3[2]s`. */
interface Directive {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  /** Number of the argument, from 1. `undefined`: the next one. */
  readonly position: number | undefined;
  readonly verb: string;
}

const PLAIN: Directive = {
  flags: "",
  width: 0,
  precision: undefined,
  position: undefined,
  verb: "v",
};
const DIRECTIVE =
  /%([-+# 0]{0,8})([1-9]\d{0,5})?(?:\.(\d{0,6}))?(?:\[([1-9]\d{0,5})\])?([a-zA-Z%])/y;

/** Radix, and the prefix for the flag `#`. */
const BASES: Readonly<Partial<Record<string, readonly [number, string]>>> = {
  v: [10, ""],
  d: [10, ""],
  b: [2, "0b"],
  o: [8, "0"],
  x: [16, "0x"],
  X: [16, "0x"],
};

/** Go's `fmt.Sprint`: a space between two values, unless one is a string. */
export function print(values: readonly Value[], budget: TemplateBudget): Bytes {
  let text = "";
  let isAfterString = true;
  for (const value of values) {
    const isString = typeof value === "string";
    text += (isString || isAfterString ? "" : " ") + format(value, PLAIN, budget);
    isAfterString = isString;
  }
  return text;
}

/** Go's `fmt.Sprintf`. As there, arguments that do not fit the format are noted in the result. */
export function printf(pattern: Bytes, values: readonly Value[], budget: TemplateBudget): Bytes {
  let text = "";
  let next = 0;
  let hasPositions = false;
  for (const part of parseFormat(pattern, budget)) {
    if (typeof part === "string") {
      text += part;
      continue;
    }
    hasPositions ||= part.position !== undefined;
    const at = (part.position ?? next + 1) - 1;
    const value = values[at];
    if (value === undefined) {
      text += `%!${part.verb}(${part.position === undefined ? "MISSING" : "BADINDEX"})`;
    } else {
      text += format(value, part, budget);
      next = at + 1;
    }
  }
  if (hasPositions || next === values.length) return text;
  const extra = values.slice(next).map((value) => withType(value, PLAIN, budget));
  return `${text}%!(EXTRA ${extra.join(", ")})`;
}

/** @throws TemplateError `invalid` for the parts of Go's formats that are not supported. */
export function parseFormat(
  pattern: Bytes,
  budget: TemplateBudget,
): readonly (Bytes | Directive)[] {
  const parts: (Bytes | Directive)[] = [];
  let end = 0;
  for (let at = pattern.indexOf("%"); at >= 0; at = pattern.indexOf("%", end)) {
    budget.step(2);
    DIRECTIVE.lastIndex = at;
    const [whole = "", flags = "", width = "0", precision, position, verb = ""] =
      DIRECTIVE.exec(pattern) ?? [];
    const isRefused =
      "pwOTU".includes(verb) ||
      (flags.includes("#") && !"boxX".includes(verb)) ||
      (verb === "%" && position !== undefined);
    if (isRefused) {
      throw invalid(
        "printf has a directive that is not supported: use %v, %s, %q, %d, %x, %X, %o, %b, %c, %t or %%, and numbers for width and precision",
      );
    }
    const directive = {
      flags,
      width: Number(width),
      precision: precision === undefined ? undefined : Number(precision),
      position: position === undefined ? undefined : Number(position),
      verb,
    };
    parts.push(pattern.slice(end, at), verb === "%" ? "%" : directive);
    end = at + whole.length;
  }
  return [...parts, pattern.slice(end)];
}

function format(value: Value, directive: Directive, budget: TemplateBudget): Bytes {
  const { verb, width, precision } = directive;
  budget.step();
  budget.copy(width + (precision ?? 0));
  if (isComposite(value)) return formatComposite(value, directive, budget);
  if (typeof value === "string") {
    if (width === 0 && precision === undefined && "vs".includes(verb)) {
      budget.copy(value.length);
      return value;
    }
    budget.scan(value.length);
    if ("vsqxX".includes(verb)) return formatString(value, directive);
  } else if (isInteger(value)) {
    // With `%v`, the `+` flag prints field names instead of a sign.
    const flags = verb === "v" ? directive.flags.replaceAll("+", "") : directive.flags;
    if ("vdboxXcq".includes(verb)) return formatInteger(BigInt(value), { ...directive, flags });
  } else if (verb === "v" || (verb === "t" && value !== null)) {
    return pad(String(value ?? "<nil>"), directive);
  }
  return `%!${verb}(${withType(value, directive, budget)})`;
}

function withType(value: Value, directive: Directive, budget: TemplateBudget): Bytes {
  if (value === null) return "<nil>";
  if (isComposite(value)) throw invalid("printf has more arguments than directives");
  const verb = isInteger(value) ? "d" : "v";
  return `${typeOf(value)}=${format(value, { ...directive, verb }, budget)}`;
}

function formatComposite(
  { kind, entries }: CompositeValue,
  directive: Directive,
  budget: TemplateBudget,
): Bytes {
  const hasNames = directive.verb === "v" && directive.flags.includes("+");
  const items = [...entries].map(([name, value]) => {
    const text = format(value, directive, budget);
    if (kind === "map") return `${format(name, directive, budget)}:${text}`;
    return hasNames ? `${name}:${text}` : text;
  });
  if (kind === "map") return `map[${items.join(" ")}]`;
  return `${kind === "pointer" ? "&" : ""}{${items.join(" ")}}`;
}

function formatString(value: Bytes, directive: Directive): Bytes {
  const { verb, flags, precision } = directive;
  if (verb === "x" || verb === "X") {
    const prefix = flags.includes("#") ? "0x" : "";
    const digits = Array.from(value.slice(0, precision), (byte) => hex(byte.charCodeAt(0), 2));
    const text =
      digits.length === 0 ? "" : prefix + digits.join(flags.includes(" ") ? ` ${prefix}` : "");
    return pad(verb === "X" ? text.toUpperCase() : text, directive);
  }
  const kept = precision === undefined ? value : charactersOf(value).slice(0, precision).join("");
  return pad(verb === "q" ? quote(kept, '"', flags.includes("+")) : kept, directive);
}

function formatInteger(value: bigint, directive: Directive): Bytes {
  const { verb, flags, width, precision } = directive;
  if (verb === "c") return pad(characterOf(value), directive);
  if (verb === "q") return pad(quote(characterOf(value), "'", flags.includes("+")), directive);
  const withSpaces = { ...directive, flags: flags.replaceAll("0", "") };
  if (precision === 0 && value === 0n) return pad("", withSpaces);
  const [radix = 10, prefix = ""] = BASES[verb] ?? [];
  const sign = value < 0n ? "-" : (["+", " "].find((flag) => flags.includes(flag)) ?? "");
  const length = precision ?? (hasZeros(flags) ? width - sign.length : 0);
  const digits = (value < 0n ? -value : value).toString(radix).padStart(length, "0");
  const hasPrefix = flags.includes("#") && !(verb === "o" && digits.startsWith("0"));
  const text = sign + (hasPrefix ? prefix : "") + digits;
  return pad(verb === "X" ? text.toUpperCase() : text, withSpaces);
}

function hasZeros(flags: string): boolean {
  return flags.includes("0") && !flags.includes("-");
}

/** The width counts characters, not bytes. */
function pad(text: Bytes, { flags, width }: Directive): Bytes {
  if (text.length >= width * 4) return text;
  const length = isAscii(text) ? text.length : charactersOf(text).length;
  const padding = (hasZeros(flags) ? "0" : " ").repeat(Math.max(0, width - length));
  return flags.includes("-") ? text + padding : padding + text;
}
