// Values without quotes, as the YAML library of Go reads them. It mixes YAML 1.1 (`0440`, `1_000`,
// dates) with 1.2 (`yes` and `22:22` are strings), so no schema of `yaml` fits.
import type { Scalar } from "../tree.ts";

type Value = Pick<Scalar, "kind" | "text">;

const WORDS = new Map<string, Value>([
  ...["", "~", "null", "Null", "NULL"].map((word) => [word, { kind: "null", text: "" }] as const),
  ...["true", "True", "TRUE", "false", "False", "FALSE"].map(
    (word) => [word, { kind: "boolean", text: word.toLowerCase() }] as const,
  ),
]);

const INTEGER = /^([+-]?)(?:(0x[\da-f]+|0o[0-7]+|0b[01]+|[1-9]\d*)|(0[0-7]*))$/i;
const FLOAT = /^[+-]?(?:\.\d+|\d+(?:\.\d*)?)(?:e[+-]?\d+)?$/i;
const NOT_FINITE = /^(?:[+-]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const TIME =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:([Tt ])(\d\d?):(\d\d?):(\d\d?)(\.\d+)?(Z|[+-]\d\d:\d\d)?)?$/;

/** Reads a value that has neither quotes nor a tag. */
export function readPlain(written: string): Value {
  const value = /^[\d+.-]/.test(written)
    ? (readTime(written) ?? readNumber(written))
    : WORDS.get(written);
  return value ?? { kind: "string", text: written };
}

function readNumber(written: string): Value | undefined {
  if (NOT_FINITE.test(written)) return { kind: "float", text: "NaN" };
  const digits = written.replaceAll("_", "");
  const [, sign, other, octal] = INTEGER.exec(digits) ?? [];
  // No integer of 64 bits is longer.
  if (sign !== undefined && digits !== "-0" && digits.length < 70) {
    const integer = BigInt(other ?? `0o${octal}`) * (sign === "-" ? -1n : 1n);
    if (integer >= -(2n ** 63n) && integer < 2n ** 64n) {
      return { kind: "integer", text: String(integer) };
    }
  }
  const float = FLOAT.test(digits) ? Number(digits) : NaN;
  return Number.isFinite(float) ? { kind: "float", text: formatFloat(float) } : undefined;
}

/** Formats a float as Go does: from one million up with an exponent of at least two digits. */
function formatFloat(float: number): string {
  if (Object.is(float, -0)) return "-0";
  const size = Math.abs(float);
  if (size === 0 || (size >= 1e-4 && size < 1e6)) return String(float);
  return float.toExponential().replace(/(?<=e[+-])\d$/, "0$&");
}

function readTime(written: string): Value | undefined {
  const match = TIME.exec(written);
  if (match === null) return undefined;
  const [, year, month, day, separator = " ", hour, minute, second, fraction = "", zone] = match;
  // Only a time with a `T` has a zone.
  if ((separator === " ") !== (zone === undefined)) return undefined;
  const two = (digits = "0"): string => digits.padStart(2, "0");
  const local = `${year}-${two(month)}-${two(day)}T${two(hour)}:${two(minute)}:${two(second)}`;
  const time = new Date(`${local}Z`);
  if (Number.isNaN(time.getTime()) || !time.toISOString().startsWith(local)) return undefined;
  const offset = zone === undefined || zone === "Z" ? "+0000" : zone.replace(":", "");
  const rest = fraction.slice(0, 10).replace(/\.?0*$/, "");
  return {
    kind: "time",
    text: `${local.replace("T", " ")}${rest} ${offset} ${offset === "+0000" ? "UTC" : offset}`,
  };
}

/** The form of a time in JSON, that of RFC 3339. */
export function timeInJson(text: string): string {
  const [date, time, offset = ""] = text.split(" ");
  return `${date}T${time}${offset === "+0000" ? "Z" : `${offset.slice(0, 3)}:${offset.slice(3)}`}`;
}
