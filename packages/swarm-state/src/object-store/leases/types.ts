/// <reference lib="esnext.disposable" preserve="true" />
import type { InputOf, Kinds } from "../kinds.ts";
import type { WaitOptions } from "../options.ts";

/** A lease or its id. */
export type LeaseRef = number | { readonly id: number };

/** A lease that this process holds. Its objects are deleted when it ends. */
export interface Lease {
  /** Valid on every member, and never reused. */
  readonly id: number;
  /**
   * Aborts when the lease has ended, or when this process can no longer be sure that it has not.
   * That is before it can expire. The reason is a StoreError `lease-ended`.
   */
  readonly signal: AbortSignal;
  /**
   * Restarts the time to live. Only needed with `keepAlive: false`.
   * @throws StoreError `lease-ended`, `unavailable`.
   */
  renew(options?: WaitOptions): Promise<void>;
  /**
   * Aborts the signal and ends the lease. Resolves to false if the group could not be reached. The
   * store then keeps trying, until the lease has ended.
   */
  release(options?: WaitOptions): Promise<boolean>;
  /** Calls `release`, at the end of the block of `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A lease that holds a lock, or has won an election. */
export interface Lock extends Lease {
  /**
   * The fencing token, which is the id of the lease. Each later holder has a higher one. Send it
   * with each write to another system, which must refuse a token below the highest it has seen.
   */
  readonly token: number;
}

/** Options of {@link LeaseMethods.grantLease}. */
export interface LeaseOptions extends WaitOptions {
  /** The time to live after the last renewal, from 100 ms to 7 days. Default: 10 000. */
  readonly ttlMs?: number | undefined;
  /**
   * Whether this process renews the lease until its signal aborts. If so, `raft.stop()` releases a
   * lock or an election. Default: true.
   */
  readonly keepAlive?: boolean | undefined;
}

/** Options of {@link LeaseMethods.lock} and {@link LeaseMethods.campaign}. */
export interface LockOptions extends LeaseOptions {
  /** Whether to queue behind another holder. If not, the call throws `exists`. Default: true. */
  readonly wait?: boolean | undefined;
  /** Default: no limit, even while the group has no majority. With `wait: false`, 10 000. */
  readonly timeoutMs?: number;
  /** Cancels the wait. It does not release a lock that is already held. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of {@link LeaseMethods.renewLease}. */
export interface RenewOptions extends WaitOptions {
  /** Raises the time to live. A lower value has no effect, since others rely on the current one. */
  readonly ttlMs?: number | undefined;
}

/** A lease of any member. */
export interface LeaseInfo {
  readonly id: number;
  readonly ttlMs: number;
  /** The name of the lock that it holds or waits for. */
  readonly lock: string | undefined;
  /** The election that it has won or waits for. */
  readonly election: { readonly kind: string; readonly id: string } | undefined;
}

/** The leases, locks and elections of a store. */
export interface LeaseMethods<K extends Kinds> {
  /**
   * Creates a lease. Pass it to `put` or `create`, to attach objects.
   * @throws StoreError `members-too-old`, `too-large`, `unavailable`, `unknown-outcome`.
   */
  grantLease(options?: LeaseOptions): Promise<Lease>;
  /**
   * Restarts the time to live of any member's lease.
   * @throws StoreError `lease-ended`, `unavailable`.
   */
  renewLease(lease: LeaseRef, options?: RenewOptions): Promise<void>;
  /**
   * Ends any member's lease now, although its holder may not know yet. Returns whether it existed.
   * @throws StoreError `unavailable`, `unknown-outcome`.
   */
  revokeLease(lease: LeaseRef, options?: WaitOptions): Promise<boolean>;
  /** Lists the leases in this member's state, oldest first. A holder precedes its waiters. */
  leases(): Iterable<LeaseInfo>;
  /**
   * Waits for a lock. Waiters are served in the order in which they reach the log.
   * @throws StoreError `unavailable` on a timeout, an abort or a stopped member; `exists`; and like
   *   `grantLease`.
   */
  lock(name: string, options?: LockOptions): Promise<Lock>;
  /**
   * Waits until this candidate is elected. An election is a lock with an object, which exists with
   * the winner's value while it leads. Others `get` or `watch` that object.
   * @throws StoreError `invalid-object`; `exists` if an ordinary object has the id; see `lock`.
   */
  campaign<N extends keyof K & string>(
    kind: N,
    id: string,
    value: InputOf<K, N>,
    options?: LockOptions,
  ): Promise<Lock>;
}
