import { dirname } from "node:path";

/** The changes that match `synced` must be durable when an operation matches `before`. */
export interface SyncRule {
  readonly synced: RegExp;
  readonly before: RegExp;
}

/**
 * Lists where a power failure could keep an operation of a trace, but lose a change on which it
 * depends. A write is durable after a sync of its file, and a name after a sync of its folder. A
 * rename also counts as `leave OLD`.
 */
export function findUnsynced(trace: readonly string[], rules: readonly SyncRule[]): string[] {
  const violations: string[] = [];
  let pending: { change: string; needsSyncOf: string }[] = [];
  for (const operation of trace) {
    for (const { synced } of rules.filter(({ before }) => before.test(operation))) {
      for (const { change } of pending) {
        if (synced.test(change)) violations.push(`"${change}" is not synced before "${operation}"`);
      }
    }
    const [verb, path = "", target = path] = operation.split(" ");
    if (verb === "syncfs") pending = [];
    if (verb === "fsync") pending = pending.filter(({ needsSyncOf }) => needsSyncOf !== path);
    if (verb === "remove") {
      pending = pending.filter(({ change }) => !`${change}/`.startsWith(`write ${path}/`));
    }
    if (verb === "write") pending.push({ change: operation, needsSyncOf: path });
    if (verb === "rename") pending.push({ change: `leave ${path}`, needsSyncOf: dirname(path) });
    if (verb === "rename" || verb === "mkdir") {
      pending.push({ change: operation, needsSyncOf: dirname(target) });
    }
  }
  return violations;
}
