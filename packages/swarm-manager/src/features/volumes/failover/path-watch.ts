import type { Node } from "@waggle/swarm-state";
import { conditionsOf } from "@waggle/swarm-state/internal";

/** A path may have been blocked for this time before its node reports it. */
const PATH_REPORT_DELAY_MS = 90_000;

/**
 * Notices when a blocked overlay path of a node opens again. Until then, the tasks at its other end
 * were without the node's database, although the leader reached both.
 */
export class PathWatch {
  /** When each blocked path of each node was first seen. */
  readonly #blocked = new Map<string, ReadonlyMap<string, number>>();

  /** If a path has opened since the last call, returns for how long it may have been blocked. */
  reopenedAfterMs(node: Node, nowMs: number): number | undefined {
    const before = this.#blocked.get(node.id) ?? new Map<string, number>();
    const paths = conditionsOf(node).flatMap(({ kind, subject = "" }) =>
      kind === "path" ? subject : [],
    );
    if (paths.length === 0) this.#blocked.delete(node.id);
    else {
      this.#blocked.set(node.id, new Map(paths.map((path) => [path, before.get(path) ?? nowMs])));
    }
    const sinceMs = [...before].flatMap(([path, atMs]) => (paths.includes(path) ? [] : atMs));
    return sinceMs.length === 0 ? undefined : nowMs - Math.min(...sinceMs) + PATH_REPORT_DELAY_MS;
  }
}
