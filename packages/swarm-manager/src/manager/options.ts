import type { Availability, SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import type { NewClusterSettings } from "../control/validate/cluster.ts";
import type { DispatcherOptions } from "../dispatcher/dispatcher.ts";
import type { Logger } from "../logger.ts";
import type { PlannerRun } from "../loop/planner-loop.ts";
import type { KnownManager, PeerDirectory } from "../membership/peer-directory.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import type { GossipPort } from "../ports/gossip.ts";
import type { IssuerPort } from "../ports/issuer.ts";
import type { OffsitePort } from "../ports/offsite.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import type { RaftPort } from "../ports/raft.ts";
import type { RequestPage } from "../ports/pages.ts";
import type { LeasePort, OpenData, OpenVolumes } from "../ports/volumes.ts";
import type { CallWebhook } from "../ports/webhook.ts";
import type { NextTime } from "../rules/schedules/occurrences.ts";

/**
 * Why this node stopped being a manager. `removed`: it was removed from the Raft group. Otherwise
 * its log or its state machine failed.
 */
export type EndReason = "removed" | { readonly error: unknown };

/** Options of {@link createManager}. */
export interface ManagerOptions {
  /** This node as a manager. */
  readonly self: KnownManager;
  /** The replicated state. The manager calls `startLeading` and `stopLeading`. */
  readonly store: SwarmStore;
  /** This manager's Raft node, with `store` as its state machine. `stop` stops it too. */
  readonly raft: RaftPort;
  readonly gossip: GossipPort;
  readonly channels: ManagerChannels;
  /** Addresses of the other managers. Default: those in the store. */
  readonly peers?: PeerDirectory;
  /** Availability of this node if it is the first one of a new swarm. Default `active`. */
  readonly availability?: Availability;
  /** Settings of the swarm, if this node creates it. Default: the usual ones. */
  readonly newCluster?: NewClusterSettings | undefined;
  /**
   * Name of this node if it is the first one of a new swarm. Default: unknown until its agent has a
   * session.
   */
  readonly hostname?: string;
  /**
   * Returns a new id of 25 characters `[0-9a-z]`. It must not be predictable: join secrets are made
   * with it too.
   */
  readonly newId: () => string;
  /** Returns a new id for a member of the Raft group. */
  readonly newRaftId: () => number;
  /**
   * Gives the swarm a certificate authority. Agents must then prove who they are. Default: no
   * certificates.
   */
  readonly crypto?: CryptoPort | undefined;
  /** Gets the certificates of routes. Default: routes have only their own certificates. */
  readonly issuer?: IssuerPort | undefined;
  /**
   * The secret that the nodes of a swarm from 0.0.0 share, in base64. Such a swarm changes to
   * certificates in steps. Default: none.
   */
  readonly sharedSecret?: string | undefined;
  /**
   * Keeps the swarm's state version, so that managers can go back to the earlier release. Default:
   * no.
   */
  readonly holdStateVersion?: boolean | undefined;
  readonly clock: Clock;
  /** Default: no logging. */
  readonly logger?: Logger;
  /**
   * Called on the leader before each write of the control API. Rejects with a ControlError, for
   * example because the disk is full. Default: all writes are accepted.
   */
  readonly admitWrite?: () => Promise<void>;
  /** See {@link DispatcherOptions.hasOtherHolder}. */
  readonly hasOtherHolder?: DispatcherOptions["hasOtherHolder"];
  /** See {@link DispatcherOptions.checkRelease}. */
  readonly checkRelease?: DispatcherOptions["checkRelease"];
  /**
   * Called on the leader after each run of a planner, for metrics. Must not throw. Default:
   * nothing.
   */
  readonly onPlannerRun?: ((run: PlannerRun) => void) | undefined;
  /** Connects to the volumes of a node, for moves. Default: moves fail. */
  readonly openVolumes?: OpenVolumes | undefined;
  /** Connects to a node to measure and remove data. Default: no node can be queried. */
  readonly openData?: OpenData | undefined;
  /** Requests a page from a task. Default: deployments do not look for server errors. */
  readonly requestPage?: RequestPage | undefined;
  /** Default: no volume fails over by itself. */
  readonly leases?: LeasePort | undefined;
  /** Sends HTTP requests to the alert URLs. Default: this manager sends no alerts. */
  readonly callWebhook?: CallWebhook | undefined;
  /** Reaches the bucket of off-site backups. Default: this manager makes none. */
  readonly offsite?: OffsitePort | undefined;
  /**
   * Waits for an `import()` of background work. A simulation stops its clock meanwhile. Default: it
   * only waits.
   */
  readonly load?: (<T>(code: Promise<T>) => Promise<T>) | undefined;
  /**
   * Computes the times of scheduled jobs. Default: schedules are refused, and this manager starts
   * no runs.
   */
  readonly nextTime?: NextTime | undefined;
  /** Called when this node stops being a manager. Default: nothing. */
  readonly onEnded?: (reason: EndReason) => void;
}
