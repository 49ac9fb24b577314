import type { FailingRoute } from "./http-types.ts";
import type {
  RelayChange,
  RelayCredentials,
  RelayProblem,
  RelayState,
  RelayStats,
} from "./types.ts";

/**
 * Controls the relay of this host. The relay is a separate process. It starts when there is a
 * listener or a target with an address, and it continues when this process ends.
 */
export interface Relay {
  /**
   * The TCP port on which peers reach this relay. `undefined` while it does not run, or has no
   * credentials.
   */
  readonly peerPort: number | undefined;
  readonly problems: readonly RelayProblem[];
  /**
   * Whether the relay has closed or refused connections in the last minute, because it lacks memory
   * or open files.
   */
  readonly isFull?: boolean;
  /**
   * The routes whose recent requests have mostly failed. Only requests for targets that are still
   * ready count.
   */
  readonly failingRoutes?: readonly FailingRoute[];
  /** The port of a listener. `undefined` while it is not open. */
  portOf(listenerId: string): number | undefined;
  /**
   * Applies changes, in the order of the calls. Resolves when they are in effect. The cost depends
   * on the size of the change, not of the state.
   *
   * The first call in a process, of this method or of {@link replaceAll}, also removes what an
   * earlier process declared. So call `replaceAll` first after a restart.
   * @throws RelayError `invalid-argument`, `unavailable`, `closed`.
   */
  apply(change: RelayChange): Promise<void>;
  /** Replaces the whole state. Connections continue. Throws the same errors as {@link apply}. */
  replaceAll(state: RelayState): Promise<void>;
  /**
   * Sets the certificate for new connections between relays. The relay keeps it only in memory.
   * @throws RelayError `invalid-argument`, `unavailable`, `closed`.
   */
  setCredentials(credentials: RelayCredentials): Promise<void>;
  /**
   * Calls `listener` when `peerPort`, `problems`, `isFull`, `failingRoutes` or a result of `portOf`
   * has changed. Returns an unsubscribe function.
   */
  subscribe(listener: () => void): () => void;
  /** Returns the relay's counters, all zero while it is not running. */
  stats(): Promise<RelayStats>;
  /**
   * Stops controlling the relay. With `keep`, traffic continues and the next process takes over.
   * Otherwise the relay ends, and its connections too. Idempotent.
   */
  close(options: { readonly keep: boolean }): Promise<void>;
}
