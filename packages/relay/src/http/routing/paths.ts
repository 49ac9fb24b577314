/*
 * The relay forwards a path unchanged, and servers differ in how they read it. Some decode `%2F`, ignore letter case, take `\` for `/`,
 * or drop `;a=b` and empty segments. So a path has one strict reading, which chooses the route, and loose ones.
 */

/** The segments as written, with escapes decoded. Each character stands for one byte. */
export function strictSegments(path: string): string[] {
  const segments = path.slice(1).split("/");
  return path.includes("%") ? segments.map(decode) : segments;
}

/** The segments as the most tolerant servers read them. They drop parameters either before decoding or after it. */
export function looseReadings(path: string): string[][] {
  const variants = path.includes(";") ? [path, withoutParameters(path)] : [path];
  return variants.map((variant) =>
    withoutParameters(decode(decode(variant)))
      .toLowerCase()
      .split(/[/\\]/)
      .map((segment) => segment.trim())
      .filter((segment) => segment !== ""),
  );
}

/** Whether some server would leave the path's folder, or cut the path off. Browsers and `curl` never send such a path. */
export function isUnsafe(path: string): boolean {
  if (!/%|[/\\]\./.test(path)) return false;
  return looseReadings(path).some((segments) =>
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
