/*
 * The relay does not normalize a path, and servers differ in how they read it. Some decode `%2F`,
 * ignore letter case, take `\` for `/`, or drop `;a=b` and empty segments. So a path has one strict
 * reading, which chooses the route, and loose ones.
 */
import { ENCODED_PATH_BYTES_MAX } from "../../limits.ts";

/** The segments as written, with escapes decoded. Each character stands for one byte. */
export function strictSegments(path: string): string[] {
  const segments = path.slice(1).split("/");
  return path.includes("%") ? segments.map(decode) : segments;
}

/**
 * The segments as the most lenient servers parse them, which strip path parameters either before or
 * after decoding.
 */
function lenientInterpretations(path: string): string[][] {
  const variants = path.includes(";") ? [path, withoutParameters(path)] : [path];
  return variants.map((variant) =>
    withoutParameters(decode(decode(variant)))
      .replaceAll(/[\t\n\r]/g, "")
      .split(/[/\\]/)
      .map((segment) => segment.trim())
      .filter((segment) => segment !== ""),
  );
}

/** The form in which the path of a route is compared with {@link possibleInterpretations}. */
export function canonicalSegments(path: string): string[] {
  return normalizeSegments(lenientInterpretations(path)[0] ?? []);
}

/**
 * All ways in which a backend might interpret a path: the lenient ones, and those of a backend that
 * parses it as a URL, before or after decoding. Such a backend reads `x` in `//x/admin` as a host
 * name, and ends the path at `?` or `#`. `undefined` if the path is too complex to check.
 */
export function possibleInterpretations(path: string): string[][] | undefined {
  if (path.length > ENCODED_PATH_BYTES_MAX && /[%;\\\u0080-\u00FF]|^\/\//.test(path)) {
    return undefined;
  }
  const spellings = new Set([path, decode(path), decode(decode(path))]);
  const asAddresses = [...spellings].flatMap((spelling) => {
    const cut = spelling.replaceAll(/[\t\n\r]/g, "").replace(/[#?].*/s, "");
    // Some parsers take `\` for `/`, and skip further slashes before the host name.
    return [cut, cut.replace(/^\/\/[^/]*/, ""), cut.replace(/^[/\\]{2,}[^/\\]*/, "")];
  });
  return [...new Set([path, ...asAddresses])]
    .flatMap(lenientInterpretations)
    .map(normalizeSegments);
}

/**
 * Normalizes segments. Some servers treat equivalent Unicode letters alike, or drop control
 * characters. Windows drops dots at the end of a name.
 */
function normalizeSegments(segments: readonly string[]): string[] {
  return Buffer.from(segments.join("/"), "latin1")
    .toString()
    .normalize("NFKC")
    .toUpperCase()
    .replaceAll(/\p{Cc}|(?<=[^./\\])\.+(?=[/\\]|$)/gu, "")
    .split(/[/\\]/)
    .map((segment) => segment.trim())
    .filter((segment) => segment !== "" && segment !== ".");
}

/**
 * Whether a backend might read the path as containing a `.` or `..` segment (path traversal) or a
 * NUL byte. Browsers and `curl` never send such a path.
 */
export function isUnsafe(path: string): boolean {
  if (!/%|[/\\]\./.test(path)) return false;
  return lenientInterpretations(path).some((segments) =>
    segments.some((segment) => segment === "." || segment === ".." || segment.includes("\0")),
  );
}

function withoutParameters(path: string): string {
  return path.replaceAll(/;[^/]*/g, "");
}

function decode(text: string): string {
  return text.replaceAll(/%([\da-f]{2})/gi, (_escape, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
