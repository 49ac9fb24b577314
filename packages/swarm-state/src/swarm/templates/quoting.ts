import { type Bytes, characterOf, charactersOf, decode, hex, toBytes } from "./bytes.ts";
import { invalid } from "./errors.ts";

const LETTERS = "abfnrtv\\";
const MEANINGS = "\u0007\b\f\n\r\t\v\\";
const PRINTABLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u;
const ESCAPE = /\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[0-3][0-7]{2}|[^])/g;

/** The value of a literal in single or double quotes. @throws TemplateError */
export function unquote(literal: Bytes): Bytes {
  return literal.slice(1, -1).replace(ESCAPE, (escape) => {
    const [kind, rest] = [escape.charAt(1), escape.slice(2)];
    if (rest === "") {
      if (kind === literal[0]) return kind;
      if (LETTERS.includes(kind)) return MEANINGS.charAt(LETTERS.indexOf(kind));
    } else if (kind === "x") return String.fromCharCode(Number.parseInt(rest, 16));
    else if (/\d/.test(kind)) return String.fromCharCode(Number.parseInt(kind + rest, 8));
    else {
      const point = BigInt(`0x${rest}`);
      if (point < 0xd800n || (point > 0xdfffn && point <= 0x10ffffn)) return characterOf(point);
    }
    throw invalid("a quoted text has an unknown escape: write a backslash as \\\\");
  });
}

/** A literal of Go, as `%q` writes it. */
export function quote(bytes: Bytes, mark: "'" | '"', isAsciiOnly: boolean): Bytes {
  const escaped = charactersOf(bytes).map((each) => {
    if (each === mark) return `\\${mark}`;
    if (MEANINGS.includes(each)) return `\\${LETTERS.charAt(MEANINGS.indexOf(each))}`;
    if (each.length === 1) {
      return each >= " " && each <= "~" ? each : `\\x${hex(each.charCodeAt(0), 2)}`;
    }
    const text = decode(each) ?? "";
    if (!isAsciiOnly && PRINTABLE.test(text)) return each;
    const point = text.codePointAt(0) ?? 0;
    return point > 0xffff ? `\\U${hex(point, 8)}` : `\\u${hex(point, 4)}`;
  });
  return mark + escaped.join("") + mark;
}

const ENTITIES: ReadonlyMap<string, Bytes> = new Map([
  ['"', "&#34;"],
  ["'", "&#39;"],
  ["&", "&amp;"],
  ["<", "&lt;"],
  [">", "&gt;"],
  ["\0", toBytes("\ufffd")],
]);

export function escapeHtml(bytes: Bytes): Bytes {
  return bytes.replace(/["'&<>\0]/g, (each) => ENTITIES.get(each) ?? each);
}

export function escapeJs(bytes: Bytes): Bytes {
  const escaped = charactersOf(bytes).map((each) => {
    if ("\\'\"".includes(each)) return `\\${each}`;
    const text = decode(each) ?? "";
    const isPlain =
      each.length === 1 ? each >= " " && !"<>&=".includes(each) : PRINTABLE.test(text);
    return isPlain ? each : `\\u${hex(text.codePointAt(0) ?? 0, 4).toUpperCase()}`;
  });
  return escaped.join("");
}

export function escapeQuery(bytes: Bytes): Bytes {
  return bytes.replace(/[^\w.~-]/g, (each) =>
    each === " " ? "+" : `%${hex(each.charCodeAt(0), 2).toUpperCase()}`,
  );
}
