import type { Change, Cluster, Transaction, View } from "@waggle/swarm-state";
import { clusterOf, signingRoot } from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../loop/reconcilers.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import { AwaitedNodes } from "./awaited-nodes.ts";
import { gossipKeysDueMs, rotateGossipKeys } from "./gossip-keys.ts";
import { PROPAGATION_MS } from "./limits.ts";
import { completeRotation } from "./root-rotation.ts";
import { createAuthority, type SecuredCluster, securedCluster } from "./secured-cluster.ts";
import { roundedSwarmSize } from "./node-trust.ts";
import { beginSwitch, completeSwitch } from "../migrations/shared-secret.ts";

/**
 * Additional time per node of the swarm in which nodes move their sessions to TLS, in milliseconds.
 */
const SWITCH_MS_PER_NODE = 5;

/**
 * How long a new leader postpones an overdue change of the gossip keys, in milliseconds. After an
 * outage or a recovery, nodes need time to open the sessions through which they get new keys.
 */
const OVERDUE_GOSSIP_KEY_DELAY_MS = 30_000;

export interface AuthorityReconcilerOptions extends Pick<
  LeaderContext,
  "store" | "clock" | "newId"
> {
  readonly crypto: CryptoPort;
  readonly sharedSecret?: string | undefined;
  /**
   * Called in the transaction that locks out a compromised manager, to discard other stolen keys.
   */
  readonly onCompromiseEnded: (tx: Transaction) => void;
}

/** A change of the cluster object, and when it is due. */
interface Step {
  readonly dueMs: number;
  readonly apply: (nowMs: number) => Cluster;
  /** Whether this step locks out a compromised manager. New keys are safe only from then on. */
  readonly endsTheft?: boolean | undefined;
}

/**
 * Creates the CA, completes root rotations, advances the upgrade from the shared secret to
 * certificates, and rotates gossip keys. It has a single work queue key.
 */
export class AuthorityReconciler implements LeaderReconciler {
  readonly name = "authority";
  readonly #options: AuthorityReconcilerOptions;
  readonly #gossipRotationNotBeforeMs: number;
  #awaited: AwaitedNodes | undefined;

  constructor(options: AuthorityReconcilerOptions) {
    this.#options = options;
    const nowMs = options.clock.now();
    const keys = securedCluster(options.store.view())?.keys;
    const isOverdue = keys !== undefined && gossipKeysDueMs(keys) <= nowMs;
    this.#gossipRotationNotBeforeMs = isOverdue ? nowMs + OVERDUE_GOSSIP_KEY_DELAY_MS : 0;
  }

  describe(): string {
    return "update the keys of the swarm";
  }

  allKeys(view: View): string[] {
    this.#findAwaited(view);
    return ["keys"];
  }

  keysOf({ type, object }: Change, view: View): string[] {
    if (object.kind === "cluster") return this.allKeys(view);
    if (object.kind !== "node" || this.#awaited === undefined) return [];
    const node = type === "delete" ? undefined : object;
    this.#awaited.update(object.id, node, this.#options.clock.now());
    return ["keys"];
  }

  async reconcile(): Promise<number> {
    const { store, onCompromiseEnded } = this.#options;
    await store.update((tx) => {
      const step = this.#steps(tx).find(({ dueMs }) => dueMs <= tx.nowMs);
      if (step === undefined) return;
      tx.update(step.apply(tx.nowMs));
      if (step.endsTheft === true) onCompromiseEnded(tx);
    });
    return Math.min(...this.#steps(store.view()).map(({ dueMs }) => dueMs));
  }

  /** Reads all nodes once, when a rotation or the upgrade begins. */
  #findAwaited(view: View): void {
    const authority = securedCluster(view)?.authority;
    const isUpgrade = authority?.upgrade?.stage === "issuing";
    if (authority === undefined || (!isUpgrade && authority.rotation === undefined)) {
      this.#awaited = undefined;
      return;
    }
    const { publicKey } = signingRoot(authority).issuer;
    if (this.#awaited?.issuerKey === publicKey) return;
    this.#awaited = new AwaitedNodes(publicKey, isUpgrade ? "upgrade" : "rotation");
    const nowMs = this.#options.clock.now();
    for (const node of view.list("node")) this.#awaited.update(node.id, node, nowMs);
  }

  #steps(view: View): Step[] {
    const secured = securedCluster(view);
    if (secured !== undefined) {
      return [this.#gossipStep(secured), ...this.#certificateSteps(view, secured)];
    }
    const cluster = clusterOf(view);
    if (cluster === undefined) return [];
    const { crypto, sharedSecret } = this.#options;
    return [{ dueMs: 0, apply: (nowMs) => createAuthority(cluster, nowMs, crypto, sharedSecret) }];
  }

  #gossipStep(cluster: SecuredCluster): Step {
    const createSecret = (): string => this.#options.crypto.createSecret();
    return {
      dueMs: Math.max(gossipKeysDueMs(cluster.keys), this.#gossipRotationNotBeforeMs),
      apply: (nowMs) => ({ ...cluster, keys: rotateGossipKeys(cluster.keys, nowMs, createSecret) }),
    };
  }

  #certificateSteps(view: View, cluster: SecuredCluster): Step[] {
    const { authority } = cluster;
    if (authority.upgrade?.stage === "switching") {
      const dueMs =
        authority.upgrade.sinceMs + PROPAGATION_MS + roundedSwarmSize(view) * SWITCH_MS_PER_NODE;
      return [{ dueMs, apply: (nowMs) => completeSwitch(cluster, nowMs) }];
    }
    // The issuer keys differ while another rotation is being committed.
    if (this.#awaited?.issuerKey !== signingRoot(authority).issuer.publicKey) return [];
    const dueMs = this.#awaited.endMs();
    const endsTheft = authority.rotation?.isCompromised;
    return authority.upgrade?.stage === "issuing"
      ? [{ dueMs, apply: (nowMs) => beginSwitch(cluster, nowMs) }]
      : [{ dueMs, endsTheft, apply: () => completeRotation(cluster, this.#options) }];
  }
}
