import type { Caller, SwarmStore, View } from "@waggle/swarm-state";
import type { Check } from "@waggle/swarm-state/calls";
import type { Schema } from "@waggle/swarm-state/schema";
import type { Clock } from "../clock.ts";
import type { FailingWork, WorkSelection } from "../loop/reconcilers.ts";
import type { CryptoPort } from "../ports/crypto.ts";
import type { GossipPort } from "../ports/gossip.ts";
import type { IssuerPort } from "../ports/issuer.ts";
import type { MembershipPort } from "../ports/membership.ts";
import type { OffsitePort } from "../ports/offsite.ts";
import type { OpenData, OpenVolumes } from "../ports/volumes.ts";
import type { CallWebhook } from "../ports/webhook.ts";
import type { NextTime } from "../rules/schedules/occurrences.ts";
import type { ManagerView } from "./api.ts";

/** The dependencies of the control API methods. */
export interface ControlContext {
  readonly store: SwarmStore;
  /**
   * The authenticated user, set by `readAs` and `writeAs`. Default: an administrator without a
   * name.
   */
  readonly caller?: Caller | undefined;
  /** The current view of each manager, by node id. */
  readonly managers: () => ReadonlyMap<string, ManagerView>;
  readonly membership: Pick<MembershipPort, "canRemoveManager" | "isMember">;
  /**
   * Returns a new id of 25 characters `[0-9a-z]`. It must not be predictable: join secrets are made
   * with it too.
   */
  readonly newId: () => string;
  /** For root rotation and autolock. Default: both are refused. */
  readonly crypto?: CryptoPort | undefined;
  /** Used to yield during long computations. Default: the system clock, and no pauses. */
  readonly clock?: Clock | undefined;
  /** Issues route certificates. Without it, no CA can be configured. */
  readonly issuer?: IssuerPort | undefined;
  /** For the validity of certificates, and the runs of jobs. Default: `clock`. */
  readonly systemClock?: Pick<Clock, "now"> | undefined;
  /** Checks the schedules of jobs. Default: they are refused. */
  readonly nextTime?: NextTime | undefined;
  /** Connects to a node to measure and remove volumes. Without it, no node can be queried. */
  readonly openData?: OpenData | undefined;
  /** Connects to a node for the recovery points of volumes. Without it, no node can be queried. */
  readonly openVolumes?: OpenVolumes | undefined;
  /** Sends test alerts. Without it, the test is refused. */
  readonly callWebhook?: CallWebhook | undefined;
  /** Reaches the bucket of off-site backups. Default: this manager makes none. */
  readonly offsite?: OffsitePort | undefined;
  /**
   * Gossip state for explanations. Without it, they name only the suspicions in the replicated
   * state.
   */
  readonly gossip?: Pick<GossipPort, "stateOf" | "suspicionOf"> | undefined;
  /**
   * Fetches the leader's failing work items for explanations. Never rejects. Without it,
   * explanations show none.
   */
  readonly askFailingWork?: (selection: WorkSelection) => Promise<readonly FailingWork[]>;
  /** Raft's read barrier, with which the status checks the quorum. Default: it assumes one. */
  readonly barrier?: (() => Promise<void>) | undefined;
  /** Whether this manager holds an upgrade, which the status reports. Default: no. */
  readonly holdStateVersion?: boolean | undefined;
}

type RequestOf<M> = M extends (request: infer R) => unknown ? R : never;
type ResultOf<M> = M extends (...request: never[]) => Promise<infer R> ? R : never;

/** A table of read handlers. `view` includes every write that was acknowledged before the call. */
export type ReadMethods<T> = {
  readonly [K in keyof T]: (
    view: View,
    request: RequestOf<T[K]>,
    context: ControlContext,
  ) => ResultOf<T[K]> | Promise<ResultOf<T[K]>>;
};

/**
 * A table of write handlers. `request` and `answer` validate what other managers send. `run` is
 * called only on the leader.
 */
export type WriteMethods<T> = {
  readonly [K in keyof T]: {
    readonly request: Schema<RequestOf<T[K]>>;
    /** Validates the response. Absent if the method returns nothing. */
    readonly answer?: Check<ResultOf<T[K]>>;
    readonly run: (context: ControlContext, request: RequestOf<T[K]>) => Promise<ResultOf<T[K]>>;
    /**
     * The state version that added the method, if later than `OLDEST_STATE_VERSION`. Leaders with a
     * lower version do not know it.
     */
    readonly since?: number;
    /** Timeout for the leader's response, if the method takes longer than a write. */
    readonly timeoutMs?: number;
  };
};
