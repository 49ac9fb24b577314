import { randomId } from "../system.ts";
import type { LeaseContext } from "./context.ts";
import { leaseRow, specOf } from "./records.ts";

/** One attempt of this process to join the queue of a lock or an election. */
export interface QueueRequest {
  /** Goes into the grant, as `LeaseSpec.request`. */
  readonly id: string;
  /** Set once this member has applied the grant. */
  lease?: number;
  /** Whether the application renews the lease itself, perhaps through another member. */
  isDelegated?: boolean;
}

/**
 * Recognizes this process's grants in the log. A grant may take effect after its call has failed or
 * was cancelled. Its lease is then released, since it would block the queue until it expires.
 */
export class QueueRequests {
  readonly #context: LeaseContext;
  readonly #release: (lease: number) => void;
  /** The requests whose lease is wanted. Any other grant with `#prefix` is abandoned. */
  readonly #wanted = new Map<string, QueueRequest>();
  readonly #byLease = new Map<number, QueueRequest>();
  #prefix: string | undefined;
  #count = 0;

  constructor(context: LeaseContext, release: (lease: number) => void) {
    this.#context = context;
    this.#release = release;
  }

  create(): QueueRequest {
    this.#prefix ??= `${randomId()}/`;
    const request = { id: `${this.#prefix}${++this.#count}` };
    this.#wanted.set(request.id, request);
    return request;
  }

  /** Releases the lease of a request, now or whenever its grant is applied. */
  abandon({ id, lease }: QueueRequest): void {
    if (!this.#wanted.delete(id) || lease === undefined) return;
    this.#byLease.delete(lease);
    this.#release(lease);
  }

  /** Notes which of these leases have begun or ended. By default, it checks all. */
  refresh(ids?: Iterable<number>): void {
    const { state } = this.#context;
    if (this.#prefix === undefined) return;
    for (const lease of ids ?? [...this.#byLease.keys(), ...state.schedule.ids()]) {
      const row = leaseRow(state, lease);
      const id = row && specOf(row).request;
      if (row === undefined) this.#forget(lease);
      else if (id?.startsWith(this.#prefix) === true) this.#claim(id, lease);
    }
  }

  /** The leases that nobody renews once this member has stopped. */
  *ownLeases(): Iterable<number> {
    for (const [lease, { isDelegated }] of this.#byLease) if (isDelegated !== true) yield lease;
  }

  #claim(id: string, lease: number): void {
    const request = this.#wanted.get(id);
    if (request === undefined) {
      this.#release(lease);
      return;
    }
    request.lease = lease;
    this.#byLease.set(lease, request);
  }

  #forget(lease: number): void {
    const request = this.#byLease.get(lease);
    if (request !== undefined) this.#wanted.delete(request.id);
    this.#byLease.delete(lease);
  }
}
