import type { Artifact, SwarmStore, Transaction, View } from "@waggle/swarm-state";
import { type Clock, nextTurn } from "../../clock.ts";
import type { Logger } from "../../logger.ts";
import { ARTIFACT_KEEP_MS, COLLECT_INTERVAL_MS } from "./limits.ts";

/** The kinds of objects that name artifacts. */
const USERS = ["revision", "service", "task"] as const;

/** Artifacts in one transaction. */
const PORTION = 100;

interface CollectorOptions {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Deletes artifacts that nothing has named for a day. Each manager then deletes their files. Runs only on the leader. */
export function createArtifactCollector({ store, clock, logger }: CollectorOptions): {
  start(): void;
  stop(): void;
} {
  let cancel: (() => void) | undefined;
  const collect = async (): Promise<void> => {
    const ids = Array.from(store.view().list("artifact"), ({ id }) => id);
    for (let at = 0; at < ids.length; at += PORTION) {
      await store.update((tx) => {
        for (const id of ids.slice(at, at + PORTION)) age(tx, tx.get("artifact", id));
      });
      await nextTurn(clock);
    }
  };
  const start = (): void => {
    cancel = clock.setTimer(COLLECT_INTERVAL_MS, () => {
      start();
      collect().catch((error: unknown) => {
        logger.warn({ error }, "could not delete unused images and bundles; trying again later");
      });
    });
  };
  return { start, stop: () => cancel?.() };
}

function age(tx: Transaction, artifact: Artifact | undefined): void {
  if (artifact === undefined) return;
  const { unusedSinceMs } = artifact;
  if (isUsed(tx, artifact)) {
    if (unusedSinceMs !== undefined) tx.update({ ...artifact, unusedSinceMs: undefined });
  } else if (unusedSinceMs === undefined) tx.update({ ...artifact, unusedSinceMs: tx.nowMs });
  else if (tx.nowMs - unusedSinceMs >= ARTIFACT_KEEP_MS) tx.delete("artifact", artifact.id);
}

function isUsed(view: View, { digest }: Artifact): boolean {
  return USERS.some((kind) => view.countBy(kind, "artifact", digest) > 0);
}
