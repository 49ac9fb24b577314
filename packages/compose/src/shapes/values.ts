// The shapes of single values.
import { isScalar, type Node, type Scalar } from "../tree.ts";
import { formatDuration, parseBytes, parseDuration } from "../units.ts";
import { readPlain, timeInJson } from "../yaml/scalars.ts";
import {
  type ValueContext,
  describeKind,
  expected,
  invalid,
  keepEmpty,
  nullable,
  refined,
  type Shape,
} from "./shape.ts";
import { suggest } from "./suggest.ts";

/** A value of one of these kinds. */
function scalar(what: string, ...kinds: readonly Scalar["kind"][]): Shape<Scalar> {
  return {
    read(node, at) {
      if (isScalar(node) && kinds.includes(node.kind)) return node;
      throw expected(what, node, at);
    },
    isEmpty: (value) => value === "" || value === 0 || value === false,
  };
}

function asText(
  { kind, text, written = text, place }: Scalar,
  _node: Node,
  at: ValueContext,
): string {
  if (written !== text && kind !== "null") {
    at.reading.notice(
      `${at.path} is read as ${describeKind(kind)}, which changes its text. Put it in quotes.`,
      place,
    );
  }
  return text;
}

/** A value of one of these kinds, as a string. Null is empty. */
export function textFrom(what: string, ...kinds: readonly Scalar["kind"][]): Shape<string> {
  return refined(scalar(what, ...kinds), asText);
}

/** A string. */
export const string: Shape<string> = textFrom("a string", "string");

/** A string, or a number that becomes one. */
export const stringOrNumber: Shape<string> = textFrom(
  "a string or a number",
  "string",
  "integer",
  "float",
  "time",
);

/** Any single value, as a string. */
export const anyText: Shape<string> = textFrom(
  "a single value",
  "string",
  "integer",
  "float",
  "boolean",
  "time",
  "null",
);

/** A string that must be one of `words`. */
export function oneOf(...words: readonly string[]): Shape<string> {
  return refined(string, (word, node, at) => {
    if (words.includes(word)) return word;
    throw invalid(
      node,
      at,
      `must be one of ${words.join(", ")}, not "${word}".${suggest(word, words)}`,
    );
  });
}

/** A string that matches a pattern. */
export function matching(pattern: RegExp, what: string): Shape<string> {
  return refined(string, (text, node, at) => {
    if (pattern.test(text)) return text;
    throw invalid(node, at, `must be ${what}, not "${text}".`);
  });
}

/** True or false. Like numbers, it may be a string, because that is what a variable gives. */
export const boolean: Shape<boolean> = refined(
  scalar("true or false", "boolean", "string"),
  ({ text }, node, at) => {
    const value = /^(?:true|y|yes|on)$/i.test(text);
    if (!value && !/^(?:false|n|no|off)$/i.test(text)) {
      throw invalid(node, at, `must be true or false, not "${text}".`);
    }
    if (text.toLowerCase() !== String(value)) {
      at.reading.notice(`"${text}" is no boolean in YAML 1.2. Write ${value}.`, node.place);
    }
    return value;
  },
);

const numeric = scalar("a number", "integer", "float", "string");

interface IntegerOptions {
  readonly min?: number;
  readonly max?: number;
  /** Whether a fraction is cut off. Otherwise it is refused. */
  readonly rounded?: boolean;
}

/** A whole number. */
export function integer({
  min = -Infinity,
  max = Infinity,
  rounded = false,
}: IntegerOptions = {}): Shape<number> {
  return refined(numeric, ({ kind, text }, node, at) => {
    const written = kind !== "string" || /^[+-]?\d+$/.test(text) ? Number(text) : NaN;
    const value = rounded ? Math.trunc(written) : written;
    if (!Number.isInteger(value)) throw invalid(node, at, `must be a whole number, not "${text}".`);
    if (value < min) throw invalid(node, at, `must be at least ${min}.`);
    if (value > max) throw invalid(node, at, `must be at most ${max}.`);
    return value + 0;
  });
}

/** An integer that must not be quoted. In a string, `0755` would silently be read as decimal. */
export const unquotedInteger: Shape<number> = refined(
  scalar("a number without quotes", "integer"),
  (_scalar, node, at) => integer({ min: 0 }).read(node, at),
);

/** A number. Compose keeps 32 bits of it. */
export const float: Shape<number> = refined(numeric, ({ text }, node, at) => {
  const value = /^[\d.e+-]+$/i.test(text) ? Math.fround(Number(text)) : NaN;
  if (!Number.isFinite(value)) throw invalid(node, at, `must be a number, not "${text}".`);
  let digits = 1;
  while (Math.fround(Number(value.toPrecision(digits))) !== value) digits += 1;
  return Number(value.toPrecision(digits));
});

function sizeOf(shape: Shape<Scalar>): Shape<string> {
  const size = refined(shape, ({ kind, text }, node, at) => {
    if (kind === "integer") return text;
    if (kind === "float" && !Number.isSafeInteger(Number(text))) {
      throw invalid(node, at, `must be a whole number of bytes, or have a unit, such as ${text}g.`);
    }
    const value = kind === "float" ? Number(text) : parseBytes(text);
    if (value === undefined) {
      throw invalid(node, at, `must be a size such as 512m or 2g, not "${text}".`);
    }
    return String(value);
  });
  return { ...size, isEmpty: (value) => value === "0" };
}

/** A size. */
export const bytes: Shape<string> = sizeOf(
  scalar("a size such as 512m", "string", "integer", "float"),
);

/** A size that must not be a plain number. */
export const bytesInString: Shape<string> = sizeOf(scalar("a string such as 512m", "string"));

/** A duration that may be zero. */
export const duration: Shape<string> = keepEmpty(
  refined(scalar("a time such as 30s", "string"), ({ text }, node, at) => {
    const time = parseDuration(text);
    if (time === undefined) {
      throw invalid(node, at, `must be a time with units, such as 30s or 1m30s, not "${text}".`);
    }
    return formatDuration(time);
  }),
);

/** The permissions of a file. A string is octal. */
export const fileMode: Shape<string> = refined(
  scalar("a mode such as 0440", "string", "integer"),
  ({ kind, text }, node, at) => {
    if (kind === "string" && !/^[0-7]+$/.test(text)) {
      throw invalid(node, at, `must be an octal mode such as 0440, not "${text}".`);
    }
    return `0${parseInt(text, kind === "string" ? 8 : 10).toString(8)}`;
  },
);

/** A umask. Quotes make no difference: `077` is octal, and `77` is decimal. */
export const umask: Shape = nullable(
  keepEmpty(
    refined(scalar("a mask such as 0077", "string", "integer"), ({ text }, node, at) =>
      integer({ min: 0, max: 2 ** 32 - 1 }).read({ ...node, ...readPlain(text) }, at),
    ),
  ),
);

/** The value of an `x-` key, as JSON would have it. */
export function toPlain(node: Node): unknown {
  if (node.kind === "list") return node.items.map(toPlain);
  if (node.kind === "mapping") {
    return Object.fromEntries([...node.entries].map(([key, child]) => [key, toPlain(child)]));
  }
  if (node.kind === "null") return null;
  if (node.kind === "boolean") return node.text === "true";
  if (node.kind === "time") return timeInJson(node.text);
  return node.kind === "string" ? node.text : Number(node.text);
}
