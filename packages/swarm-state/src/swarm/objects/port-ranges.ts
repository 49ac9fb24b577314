import type { PortConfig } from "./service.ts";

/** Merges consecutive ports into ranges, for display. Each result is the first of `count` ports. */
export function portRanges(ports: readonly PortConfig[]): (PortConfig & { count: number })[] {
  const ranges: (PortConfig & { count: number })[] = [];
  // Track the latest range per protocol and mode, because TCP and UDP ports interleave in a list
  // sorted by number.
  const latest = new Map<string, (typeof ranges)[number]>();
  for (const port of ports) {
    const kind = `${port.protocol} ${port.publishMode}`;
    const range = latest.get(kind);
    const isNext =
      range !== undefined &&
      port.targetPort === range.targetPort + range.count &&
      port.publishedPort === (range.publishedPort && range.publishedPort + range.count);
    if (isNext) range.count++;
    else {
      const begun = { ...port, count: 1 };
      latest.set(kind, begun);
      ranges.push(begun);
    }
  }
  return ranges;
}

/** `80`, `20000-20199`, or `any` for port 0. */
export function portSpan(first: number, count: number): string {
  if (first === 0) return "any";
  return count === 1 ? `${first}` : `${first}-${first + count - 1}`;
}
