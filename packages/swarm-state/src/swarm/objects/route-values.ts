// Parsers for the values of route labels. Each returns `undefined` if its text is invalid.
import { ROUTE_ALLOW_MAX, ROUTE_HEADER_CHARS_MAX, ROUTE_HOLD_MS_MAX } from "../limits.ts";
import { formatIpv4, parseIpv4 } from "./ipv4.ts";
import { parseIpv6 } from "./ipv6.ts";
import { isWildcard } from "./route.ts";

const HOST = /^(?=.{1,253}$)(?:(?!-)[a-z\d-]{1,63}(?<!-)(?:\.(?!$)|$))+$/;
const PATH = /^(?=.{0,255}$)(?:\/(?!\.\.?(?:\/|$))[\w.~@:+,=-]+)*$/;
const CHECK = /^\/(?!\/)[\w.~@:+,;=&?%/-]{0,254}$/;
const SIZE = /^(\d+(?:\.\d+)?) ?(?:([kmg])(?:i?b)?|b)?$/i;
const HEADER = /^([a-z\d][\w.-]*):([\t -~]*)$/i;

/** The headers that say how a response is transmitted. */
const FRAMING_HEADERS =
  /^(?:connection|content-(?:encoding|length)|http2-settings|keep-alive|proxy-.*|te|trailer|transfer-encoding|upgrade)$/i;

/** In lower case, without a final dot. */
export function parseHost(text: string): string | undefined {
  return HOST.exec(text.toLowerCase().replace(/\.$/, ""))?.[0];
}

/** Also accepts `*` as the first label. */
export function parseHostOrWildcard(text: string): string | undefined {
  if (!isWildcard(text)) return parseHost(text);
  const rest = parseHost(text.slice("*.".length));
  return rest && `*.${rest}`;
}

/** Without a slash at its end, unless it is `/`. */
export function parsePathPrefix(text: string): string | undefined {
  const path = text.replace(/\/$/, "");
  return PATH.test(path) ? path || "/" : undefined;
}

/** From 1 to 65535. */
export function parsePort(text: string): number | undefined {
  return /^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65_535 ? Number(text) : undefined;
}

/** `true` or `false`, in any case. */
export function parseFlag(text: string): boolean | undefined {
  return /^(?:true|false)$/i.test(text) ? text.toLowerCase() === "true" : undefined;
}

/** Units are powers of 1024, as in Docker. */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = " "] = SIZE.exec(text) ?? [];
  const bytes = Math.floor(Number(amount) * 1024 ** " kmg".indexOf(unit.toLowerCase()));
  return Number.isSafeInteger(bytes) && bytes > 0 ? bytes : undefined;
}

/** Seconds or minutes, such as `45s`. */
export function parseHoldMs(text: string): number | undefined {
  const [, amount, unit] = /^(\d+)([sm])$/.exec(text === "0" ? "0s" : text) ?? [];
  const holdMs = Number(amount) * (unit === "m" ? 60_000 : 1_000);
  return holdMs <= ROUTE_HOLD_MS_MAX ? holdMs : undefined;
}

/** A name that a secret can have. */
export function parseSecretName(text: string): string | undefined {
  return /^[\w.-]+$/.test(text) ? text : undefined;
}

/** A path, which may have a query. */
export function parseCheck(text: string): string | undefined {
  return CHECK.exec(text)?.[0];
}

/** `true` means `cookie`. */
export function parseSticky(text: string): "cookie" | "address" | false | undefined {
  if (text === "cookie" || text === "address") return text;
  return parseFlag(text) && "cookie";
}

/** `true` means the whole of `path`. Returns `/` if nothing is stripped. */
export function parseStripPrefix(text: string, path: string): string | undefined {
  const flag = parseFlag(text);
  if (flag !== undefined) return flag ? path : "/";
  const prefix = text === "" ? undefined : parsePathPrefix(text);
  return prefix === "/" || `${path}/`.startsWith(`${prefix}/`) ? prefix : undefined;
}

/** At least one address or subnet, separated by commas or blanks. */
export function parseAllowList(text: string): string[] | undefined {
  const items = text.split(/[\s,]+/).filter((item) => item !== "");
  const isValid = items.length > 0 && items.length <= ROUTE_ALLOW_MAX && items.every(isSubnet);
  return isValid ? items : undefined;
}

/** Leading zeros are refused, because some programs read them as octal. */
function isSubnet(text: string): boolean {
  const [, address = "", bits = "0"] = /^([^/]+)(?:\/(0|[1-9]\d*))?$/.exec(text) ?? [];
  const ipv4 = parseIpv4(address);
  if (ipv4 !== undefined) return formatIpv4(ipv4) === address && Number(bits) <= 32;
  return parseIpv6(address) !== undefined && Number(bits) <= 128;
}

/** At least one line `NAME: VALUE`. */
export function parseHeaders(text: string): Record<string, string> | undefined {
  if (text.length > ROUTE_HEADER_CHARS_MAX) return undefined;
  const headers = new Map<string, readonly [string, string]>();
  for (const line of text.split("\n")) {
    const [, name, value = ""] = HEADER.exec(line.trim()) ?? [];
    if (name === undefined || FRAMING_HEADERS.test(name)) return undefined;
    if (headers.has(name.toLowerCase())) return undefined;
    headers.set(name.toLowerCase(), [name, value.trim()]);
  }
  return Object.fromEntries(headers.values());
}
