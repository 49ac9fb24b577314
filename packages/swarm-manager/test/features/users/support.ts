import { type Cluster, defaultClusterSpec, STATE_VERSION } from "@waggle/swarm-state";
import type { NewInvitation } from "../../../src/features/users/api.ts";
import { createControlApi, type CryptoPort, type ControlApi } from "../../../src/index.ts";
import { openStore } from "../../support/open-store.ts";
import { createIds, idOf } from "../../support/samples.ts";

export const newId: () => string = createIds();
const createRoot = () => ({
  root: { certificate: newId(), issuer: { subject: "", publicKey: "" } },
  key: newId(),
});
export const crypto: CryptoPort = {
  createRoot,
  crossSign: () => "bridge",
} as Partial<CryptoPort> as CryptoPort;
export const hash = (number: number): string => String(number).padStart(64, "0");
export const invitation = (number: number): NewInvitation => ({
  secretHash: hash(number),
  validityMs: 1_000,
});

/** A swarm with certificates, and with the user `ci` of the stack `shop`. */
export async function openUserSwarm(
  now: () => number,
): Promise<{ store: ReturnType<typeof openStore>; api: ControlApi }> {
  const store = openStore(now);
  const api = createControlApi({
    store,
    crypto,
    newId,
    barrier: () => Promise.resolve(),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
  });
  const { root, key } = createRoot();
  const gossip = { keys: [{ id: 1, secret: "", createdAtMs: 0 }], primaryId: 1 };
  await store.update((tx) =>
    tx.create<Cluster>({
      kind: "cluster",
      id: idOf("cluster"),
      spec: defaultClusterSpec(),
      joinSecrets: { worker: "w", manager: "m" },
      stateVersion: STATE_VERSION,
      authority: { root, retired: [], revoked: [] },
      keys: { root: key, gossip, isGossipExposed: false },
    }),
  );
  await api.createUser({ name: "ci", role: "deploy", stacks: ["shop"], invitation: invitation(1) });
  return { store, api };
}
