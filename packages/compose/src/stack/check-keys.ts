import type { KeyRule, KeyRules } from "./keys.ts";
import type { Diagnostics } from "./diagnostics.ts";

const UNKNOWN: KeyRule = { result: "notice", text: "a stack does not know this key" };

/** Reports each key of `part` that a stack does not support. */
export function checkKeys(
  part: object,
  table: KeyRules,
  report: Diagnostics,
  isInProcess = false,
): void {
  const isProcess =
    "image" in part && typeof part.image === "string" ? part.image === "process" : isInProcess;
  for (const [key, value] of Object.entries(part) as [string, unknown][]) {
    if (key.startsWith("x-") || isEmpty(value)) continue;
    const row = table[key] ?? UNKNOWN;
    if (row.unless?.includes(value) === true) continue;
    const at = report.at(key);
    if (row.result === "notice") at.notice(`has no effect: ${row.text}`);
    if (row.result === "refused") at.refuse(`not supported. Instead, ${row.text}`);
    if (isProcess && row.isOnlyForContainers === true) at.refuse(NOT_FOR_PROCESSES);
    for (const [child, place] of childrenOf(value, row, at)) {
      checkKeys(child ?? {}, row.keys ?? row.each ?? {}, place, isProcess);
    }
  }
}

/** The error message for a container-only setting on a process service. */
export const NOT_FOR_PROCESSES =
  "not supported for `image: process`. Remove it, or use a container image";

function childrenOf(
  value: unknown,
  { keys, each }: KeyRule,
  at: Diagnostics,
): [object | null, Diagnostics][] {
  if (each !== undefined) {
    return Object.entries(value as Record<string, object | null>).map(([name, child]) => [
      child,
      at.at(name),
    ]);
  }
  if (keys === undefined) return [];
  if (!Array.isArray(value)) return [[value as object, at]];
  return value.map((item: object, index) => [item, at.at(index)]);
}

function isEmpty(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length === 0;
  return value === undefined || value === null || value === false || value === "";
}
