import type { Network, Transaction, View } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { isEncryptedBySwarm } from "../../planner/network-needs.ts";
import {
  awaitedNodes,
  beginEncryption,
  encryptsNetworks,
  networksAt,
  plainNetworks,
  whyNotEncrypt,
} from "../../rules/network-encryption.ts";

/** All networks take each step together, so there is one key. */
const KEYS = ["networks"];
/** One run handles the confirmations of many nodes. */
const SPACING_MS = 100;

type Step = (tx: Transaction) => void;

/** Takes the plain networks of a swarm that encrypts through the stages of their encryption. */
export function createEncryptionReconciler({
  store,
}: Pick<LeaderContext, "store">): LeaderReconciler {
  /** Whether a change of a node may allow the next step. */
  let isWaiting = true;
  return {
    name: "encryption",
    describe: () => "encrypt the networks",
    allKeys: () => KEYS,
    keysOf: ({ object }, view) => {
      if (object.kind === "network") isWaiting ||= isUnfinished(view, object);
      else if (object.kind === "cluster") isWaiting ||= hasUnfinished(view);
      else if (object.kind !== "node") return [];
      return isWaiting ? KEYS : [];
    },
    spacingMs: () => SPACING_MS,
    async reconcile() {
      if (nextStep(store.view()) !== undefined) await store.update((tx) => nextStep(tx)?.(tx));
      isWaiting = hasUnfinished(store.view());
      return undefined;
    },
  };
}

function isUnfinished(view: View, { spec, encryptionStage }: Network): boolean {
  if (encryptionStage !== undefined) return encryptionStage !== "done";
  return spec.encrypted !== true && encryptsNetworks(view);
}

function hasUnfinished(view: View): boolean {
  return [...view.list("network")].some((network) => isUnfinished(view, network));
}

function nextStep(view: View): Step | undefined {
  const accepting = networksAt(view, "accepting");
  if (accepting.length > 0) {
    // The user has turned the setting off, and no traffic is encrypted yet.
    if (!encryptsNetworks(view)) return moveTo(undefined, accepting);
    return awaitedNodes(view, accepting).length === 0 ? moveTo("sending", accepting) : undefined;
  }
  const sending = networksAt(view, "sending");
  if (sending.length > 0) {
    return awaitedNodes(view, sending).length === 0 ? moveTo("done", sending) : undefined;
  }
  if (!encryptsNetworks(view)) return recordRefusal(view);
  // The swarm's only node may have got WireGuard.
  const canBegin = plainNetworks(view).length > 0 && whyNotEncrypt(view) === undefined;
  return canBegin ? beginEncryption : undefined;
}

function moveTo(encryptionStage: Network["encryptionStage"], networks: readonly Network[]): Step {
  return (tx) => {
    for (const network of networks) {
      const { spec } = network;
      const next = encryptionStage === "sending" ? { ...spec, encrypted: true } : spec;
      tx.update({ ...network, spec: next, encryptionStage });
    }
  };
}

/** Up to 0.32.0, turning the setting off deleted it. The networks that it encrypted still show. */
function recordRefusal(view: View): Step | undefined {
  const cluster = clusterOf(view);
  if (cluster === undefined || cluster.spec.encryptNetworks !== undefined) return undefined;
  if (![...view.list("network")].some(({ spec }) => isEncryptedBySwarm(spec))) return undefined;
  return (tx) => tx.update({ ...cluster, spec: { ...cluster.spec, encryptNetworks: false } });
}
