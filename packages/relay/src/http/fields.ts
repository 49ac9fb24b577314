import { STATUS_CODES } from "node:http";

/** Header or trailer fields, in their order. Each character stands for one byte. */
export type Fields = [name: string, value: string][];

/** Hop-by-hop headers. Each side writes its own, and its own `content-length`. */
const NOT_FORWARDED = new Set([
  "connection",
  "content-length",
  "http2-settings",
  "keep-alive",
  "proxy-authenticate",
  "proxy-authorization",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
]);

/** The fields that `node:http2` sends only once. */
const SINGLE_IN_HTTP2 = new RegExp(
  "^(?:access-control-(?:allow-credentials|max-age|request-method)|content-(?:encoding|language|location|md5|range|type)|" +
    "if-(?:match|modified-since|none-match|range|unmodified-since)|age|authorization|date|dnt|etag|expires|from|host|last-modified|" +
    "location|max-forwards|range|referer|retry-after|tk|upgrade-insecure-requests|user-agent|x-content-type-options)$",
);

/** Whether the text can be a method, or the name of a field. */
export function isToken(text: string): boolean {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(text);
}

/** Whether a proxy passes on the field with this name in lower case. */
export function isForwarded(name: string): boolean {
  return !NOT_FORWARDED.has(name);
}

/** The items of a field such as `connection`, in lower case. */
export function itemsOf(value: string): string[] {
  return value
    .toLowerCase()
    .split(",")
    .map((item) => item.trim());
}

/** Removes the fields that the value of `connection` names. */
export function withoutNamed(fields: Fields, connection: string): Fields {
  if (connection === "" || connection === "keep-alive") return fields;
  const names = new Set(itemsOf(connection));
  return fields.filter(([name]) => !names.has(name.toLowerCase()));
}

/** The values of the fields with this name in lower case, joined by commas. */
export function valueOf(fields: Fields, name: string): string {
  let joined = "";
  for (const [each, value] of fields) {
    // Comparing the lengths first saves most conversions.
    if (each.length === name.length && each.toLowerCase() === name) {
      joined += (joined && ", ") + value;
    }
  }
  return joined;
}

/** Replaces the fields that have these names. An empty value only removes them. */
export function withReplaced(fields: Fields, replacements: Fields): Fields {
  const names = new Set(replacements.map(([name]) => name.toLowerCase()));
  return [
    ...fields.filter(([name]) => !names.has(name.toLowerCase())),
    ...replacements.filter(([, value]) => value !== ""),
  ];
}

/**
 * Whether an `upgrade` names a protocol that carries further requests. These would skip routes and
 * passwords.
 */
export function carriesHttp(protocols: string): boolean {
  return /h2c|\b(?:h2|http|tls)\b/i.test(protocols);
}

/** The head of a response in HTTP/1.1. */
export function toHttp1(status: number, fields: Fields): string {
  const lines = fields.map(([name, value]) => `${name}: ${value}\r\n`).join("");
  return `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\n${lines}\r\n`;
}

/**
 * The form that `node:http2` takes. Repeats stay apart, unless Node refuses that: their different
 * values are then joined.
 */
export function toHttp2(fields: Fields): Record<string, string | string[]> {
  const headers = Object.create(null) as Record<string, string | string[]>;
  for (const [original, value] of fields) {
    const name = original.toLowerCase();
    const before = headers[name];
    if (before === undefined) headers[name] = value;
    else if (Array.isArray(before)) before.push(value);
    else if (!SINGLE_IN_HTTP2.test(name)) headers[name] = [before, value];
    else if (before !== value) headers[name] = `${before}, ${value}`;
  }
  return headers;
}

/**
 * The forwarded fields among those that `node:http2` has received, as alternating names and values.
 */
export function fromHttp2(raw: readonly string[]): Fields {
  const fields: Fields = [];
  for (let at = 0; at < raw.length; at += 2) {
    const name = raw[at] ?? "";
    if (!name.startsWith(":") && isForwarded(name)) fields.push([name, raw[at + 1] ?? ""]);
  }
  return fields;
}
