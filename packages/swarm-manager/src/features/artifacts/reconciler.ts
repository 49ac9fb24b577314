import type { Artifact, View } from "@waggle/swarm-state";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { COLLECT_WRITES_MAX } from "./limits.ts";

/** How long an artifact is retained once nothing references it and no client looks it up. */
const ARTIFACT_KEEP_MS = 24 * 3_600_000;
/** The interval of the leader's scan for unused artifacts. */
const COLLECT_INTERVAL_MS = 600_000;

/** The kinds of objects that reference artifacts. */
const REFERRING_KINDS = ["revision", "service", "task"] as const;

/**
 * Deletes artifacts that nothing has referenced for a day. Each manager then deletes their files. A
 * key is the id of an artifact.
 */
export function createArtifactReconciler({
  store,
  clock,
}: Pick<LeaderContext, "store" | "clock">): LeaderReconciler {
  return {
    name: "artifacts",
    describe: (id) => `delete the unused image or bundle ${id}`,
    parallelMax: COLLECT_WRITES_MAX,
    resyncMs: COLLECT_INTERVAL_MS,
    allKeys: (view) => Array.from(view.list("artifact"), ({ id }) => id),
    keysOf: ({ type, object }) =>
      object.kind === "artifact" && type === "create" ? [object.id] : [],
    async reconcile(id): Promise<undefined> {
      const stored = store.view().get("artifact", id);
      if (stored === undefined || applyRetention(store.view(), stored, clock.now()) === stored) {
        return;
      }
      await store.update((tx) => {
        const artifact = tx.get("artifact", id);
        const next = artifact && applyRetention(tx, artifact, tx.nowMs);
        if (next === artifact) return;
        if (next === undefined) tx.delete("artifact", id);
        else tx.update(next);
      });
    },
  };
}

/**
 * Applies the retention rules to an artifact. Returns the same object if nothing is to change, and
 * `undefined` if the artifact is to be deleted.
 */
function applyRetention(view: View, artifact: Artifact, nowMs: number): Artifact | undefined {
  const { digest, createdAtMs, unusedSinceMs } = artifact;
  if (REFERRING_KINDS.some((kind) => view.countBy(kind, "artifact", digest) > 0)) {
    return unusedSinceMs === undefined ? artifact : { ...artifact, unusedSinceMs: undefined };
  }
  // A deployment names a new artifact only after all of its uploads.
  if (nowMs - createdAtMs < COLLECT_INTERVAL_MS) return artifact;
  if (unusedSinceMs === undefined) return { ...artifact, unusedSinceMs: nowMs };
  return nowMs - unusedSinceMs < ARTIFACT_KEEP_MS ? artifact : undefined;
}
