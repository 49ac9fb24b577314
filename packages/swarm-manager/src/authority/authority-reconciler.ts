import { clusterOf, signingRoot } from "@waggle/swarm-state";
import type { ChangeEvent, Cluster, SwarmStore, View } from "@waggle/swarm-state";
import { dropExposedIssuers } from "../features/https/writes.ts";
import type { Clock } from "../clock.ts";
import { stateVersionOf } from "../internal/state-version-of.ts";
import type { Logger } from "../logger.ts";
import { AwaitedNodes } from "./awaited-nodes.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import { gossipKeysDueMs, turnGossipKeys } from "./gossip-keys.ts";
import {
  AUTHORITY_RETRY_MS,
  GOSSIP_KEY_LIFETIME_MS,
  OVERDUE_GOSSIP_KEY_DELAY_MS,
  PROPAGATION_MS,
  SWITCH_MS_PER_NODE,
} from "./limits.ts";
import { completeRotation } from "./root-rotation.ts";
import { type SecuredCluster, securedCluster } from "./secured-cluster.ts";
import { swarmSizeOf } from "./trust-of.ts";
import {
  AUTHORITY_STATE_VERSION,
  beginSwitch,
  completeSwitch,
  createAuthority,
} from "./upgrade.ts";

/** Options of {@link AuthorityReconciler}. */
export interface AuthorityReconcilerOptions {
  readonly store: SwarmStore;
  readonly crypto: CryptoPort;
  readonly sharedSecret?: string | undefined;
  readonly newId: () => string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A change of the cluster object, and when it is due. */
interface Step {
  readonly dueMs: number;
  readonly take: (nowMs: number) => Cluster;
  /** Whether it shuts out the thief of a manager. New keys are safe only from then on. */
  readonly endsTheft?: boolean | undefined;
}

/**
 * Creates the authority, completes root rotations, advances the upgrade, and replaces gossip keys. Runs only on the leader. Each
 * step follows from the state, so the next leader can continue.
 */
export class AuthorityReconciler {
  readonly #options: AuthorityReconcilerOptions;
  #awaited: AwaitedNodes | undefined;
  #unsubscribe: (() => void) | undefined;
  #cancelTimer: () => void = () => undefined;
  #isWriting = false;
  #gossipKeysRestUntilMs = 0;

  constructor(options: AuthorityReconcilerOptions) {
    this.#options = options;
  }

  start(): void {
    const nowMs = this.#options.clock.now();
    const keys = securedCluster(this.#options.store.view())?.keys;
    const isOverdue = keys !== undefined && gossipKeysDueMs(keys) <= nowMs;
    this.#gossipKeysRestUntilMs = isOverdue ? nowMs + OVERDUE_GOSSIP_KEY_DELAY_MS : 0;
    this.#unsubscribe ??= this.#options.store.subscribe((event) => this.#onEvent(event));
    this.#findAwaited();
    this.#schedule();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#awaited = undefined;
    this.#cancelTimer();
  }

  #onEvent({ changes }: ChangeEvent): void {
    let isChanged = false;
    for (const { type, object } of changes) {
      if (object.kind === "cluster") this.#findAwaited();
      else if (object.kind === "node" && this.#awaited !== undefined) {
        const node = type === "delete" ? undefined : object;
        this.#awaited.update(object.id, node, this.#options.clock.now());
      } else continue;
      isChanged = true;
    }
    if (isChanged) this.#schedule();
  }

  /** Reads all nodes once, when a rotation or the upgrade begins. */
  #findAwaited(): void {
    const { store, clock } = this.#options;
    const authority = securedCluster(store.view())?.authority;
    const isUpgrade = authority?.upgrade?.stage === "issuing";
    if (authority === undefined || (!isUpgrade && authority.rotation === undefined)) {
      this.#awaited = undefined;
      return;
    }
    const { publicKey } = signingRoot(authority).issuer;
    if (this.#awaited?.issuerKey === publicKey) return;
    this.#awaited = new AwaitedNodes(publicKey, isUpgrade ? "upgrade" : "rotation");
    for (const node of store.view().list("node")) this.#awaited.update(node.id, node, clock.now());
  }

  #schedule(delayMsMin = 0): void {
    if (this.#isWriting || this.#unsubscribe === undefined) return;
    const { store, clock } = this.#options;
    this.#cancelTimer();
    const dueMs = Math.min(...this.#steps(store.view()).map((step) => step.dueMs));
    const delayMs = Math.min(Math.max(delayMsMin, dueMs - clock.now()), GOSSIP_KEY_LIFETIME_MS);
    this.#cancelTimer = clock.setTimer(delayMs, () => void this.#takeStep());
  }

  async #takeStep(): Promise<void> {
    const { store, logger } = this.#options;
    let delayMs = 0;
    this.#isWriting = true;
    try {
      await store.update((tx) => {
        const step = this.#steps(tx).find(({ dueMs }) => dueMs <= tx.nowMs);
        if (step === undefined) return;
        tx.update(step.take(tx.nowMs));
        if (step.endsTheft === true) dropExposedIssuers(tx);
      });
    } catch (error) {
      delayMs = AUTHORITY_RETRY_MS;
      if (this.#unsubscribe !== undefined) {
        logger.warn({ error }, "could not update the swarm's keys; trying again");
      }
    }
    this.#isWriting = false;
    this.#schedule(delayMs);
  }

  #steps(view: View): Step[] {
    const secured = securedCluster(view);
    if (secured !== undefined)
      return [this.#gossipStep(secured), ...this.#certificateSteps(view, secured)];
    const cluster = clusterOf(view);
    if (cluster === undefined || stateVersionOf(view) < AUTHORITY_STATE_VERSION) return [];
    return [{ dueMs: 0, take: (nowMs) => createAuthority(cluster, nowMs, this.#options) }];
  }

  #gossipStep(cluster: SecuredCluster): Step {
    const createSecret = (): string => this.#options.crypto.createSecret();
    return {
      dueMs: Math.max(gossipKeysDueMs(cluster.keys), this.#gossipKeysRestUntilMs),
      take: (nowMs) => ({ ...cluster, keys: turnGossipKeys(cluster.keys, nowMs, createSecret) }),
    };
  }

  #certificateSteps(view: View, cluster: SecuredCluster): Step[] {
    const { authority } = cluster;
    if (authority.upgrade?.stage === "switching") {
      const dueMs =
        authority.upgrade.sinceMs + PROPAGATION_MS + swarmSizeOf(view) * SWITCH_MS_PER_NODE;
      return [{ dueMs, take: (nowMs) => completeSwitch(cluster, nowMs) }];
    }
    // They differ while another rotation is being committed.
    if (this.#awaited?.issuerKey !== signingRoot(authority).issuer.publicKey) return [];
    const dueMs = this.#awaited.endMs();
    const endsTheft = authority.rotation?.isCompromised;
    return authority.upgrade?.stage === "issuing"
      ? [{ dueMs, take: (nowMs) => beginSwitch(cluster, nowMs) }]
      : [{ dueMs, endsTheft, take: () => completeRotation(cluster, this.#options) }];
  }
}
