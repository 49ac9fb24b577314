import { type Cluster, defaultClusterSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { AuthorityReconciler } from "../../src/authority/authority-reconciler.ts";
import type { CryptoPort } from "../../src/index.ts";
import { silentLogger } from "../../src/logger.ts";
import { startReconcilers } from "../../src/loop/reconcilers.ts";
import { createManualClock } from "../support/manual-clock.ts";
import { openStore } from "../support/open-store.ts";
import { createIds, idOf } from "../support/samples.ts";

test("a leader that finds an exposed gossip key lets nodes connect before it replaces the key", async () => {
  const clock = createManualClock();
  const store = openStore(() => clock.now());
  const root = { certificate: "", issuer: { subject: "", publicKey: "" } };
  const gossip = { keys: [{ id: 1, secret: "", createdAtMs: 0 }], primaryId: 1 };
  await store.update((tx) =>
    tx.create<Cluster>({
      kind: "cluster",
      id: idOf("cluster"),
      spec: defaultClusterSpec(),
      joinSecrets: { worker: "w", manager: "m" },
      authority: { root, retired: [], revoked: [] },
      keys: { root: "", gossip, isGossipExposed: true },
    }),
  );
  const crypto = { createSecret: () => "" } as CryptoPort;
  const context = { store, clock, crypto, newId: createIds(), logger: silentLogger };
  startReconcilers(
    [new AuthorityReconciler({ ...context, onCompromiseEnded: () => undefined })],
    context,
  );
  const ring = () => store.view().get("cluster", idOf("cluster"))?.keys?.gossip;
  await clock.advance(29_999);
  expect(ring()).toEqual(gossip);
  await clock.advance(20_001);
  expect(ring()).toMatchObject({ keys: [{ id: 2 }], primaryId: 2 });
});
