import { onAbort, sleep } from "../../helpers/abort.ts";
import { CursorIterable } from "../../core/cursor-iterable.ts";
import { StoreError } from "../../core/errors.ts";
import { checkFlag, checkOptions } from "../arguments.ts";
import {
  LEASE_POLL_MS,
  LEASE_TTL_MS_DEFAULT,
  RENEWALS_PER_TTL,
  TIMEOUT_MS_DEFAULT,
} from "../limits.ts";
import type { LogCall } from "../log-call.ts";
import type { Row } from "../row.ts";
import type { WaitOptions } from "../options.ts";
import type { Grant } from "./commands.ts";
import { isOutage, type LeaseContext, submitCommand } from "./context.ts";
import { Deadline } from "./deadline.ts";
import { ExitGuard } from "./exit-guard.ts";
import { handOver } from "./handover.ts";
import { HeldLease, startValidity } from "./held-lease.ts";
import { KeepAlive } from "./keep-alive.ts";
import { LEASE } from "./keys.ts";
import { holderOf, specOf } from "./records.ts";
import { RenewalBatcher } from "./renewal-batcher.ts";
import { QueueRequests } from "./requests.ts";
import { checkTtl, findGrantRefusal, leaseEnded } from "./rules.ts";
import type { Lease, LeaseInfo, LeaseOptions, RenewOptions } from "./types.ts";
import { checkMembers } from "./upgrade-check.ts";

/** Grants, renews and revokes leases, and tracks those that this process holds. */
export class LeaseClient {
  readonly keepAlive: KeepAlive;
  readonly exitGuard: ExitGuard;
  readonly requests: QueueRequests;
  readonly #context: LeaseContext;
  readonly #batcher: RenewalBatcher;
  readonly #held = new Map<number, HeldLease>();
  /** The leases whose release is not confirmed yet. */
  readonly #releasing = new Set<number>();
  readonly #grantsInFlight = new Set<Promise<unknown>>();

  constructor(context: LeaseContext) {
    this.#context = context;
    this.#batcher = new RenewalBatcher(context);
    this.keepAlive = new KeepAlive(context.member, this.#batcher);
    this.exitGuard = new ExitGuard(context, this.#held, this.keepAlive);
    this.requests = new QueueRequests(context, (id) => {
      if (!this.#releasing.has(id)) this.release(id).catch(context.report);
    });
    const holdings = {
      leases: () => [...new Set([...this.requests.ownLeases(), ...this.#releasing])],
      grantsInFlight: this.#grantsInFlight,
    };
    context.member.beforeStop = (log) => handOver(context, holdings, log);
    onAbort(context.member.stopped, () => this.#notifyHolders(this.#held.keys()));
  }

  /** Call it with the leases that have begun, won or ended. By default, it checks all. */
  refresh(ids?: readonly number[]): void {
    this.requests.refresh(ids);
    this.#notifyHolders(ids ?? this.#held.keys());
  }

  #notifyHolders(ids: Iterable<number>): void {
    const { state, member } = this.#context;
    for (const id of ids) {
      const held = this.#held.get(id);
      if (held === undefined) continue;
      if (!member.isRunning) held.end("can no longer be renewed, because this member has stopped");
      else if (state.schedule.ttlOf(id) === undefined) held.end("has expired or was revoked");
      else if (holderOf(state, held.spec) === id) held.win();
    }
  }

  async grantLease(options: LeaseOptions = {}): Promise<Lease> {
    checkOptions(options, ["ttlMs", "keepAlive", "timeoutMs", "signal"]);
    const { ttlMs = LEASE_TTL_MS_DEFAULT, keepAlive = true, ...waitOptions } = options;
    checkTtl(ttlMs);
    checkFlag("keepAlive", keepAlive);
    const call = this.#context.member.call(waitOptions);
    const held = await this.grant({ type: "grant", spec: { ttlMs }, wait: false }, call);
    if (keepAlive && held.checkValid()) this.keepAlive.add(held);
    return this.handleOf(held);
  }

  async grant(grant: Grant, call: LogCall): Promise<HeldLease> {
    const { state, member } = this.#context;
    const clock = member.backgroundClock;
    const { spec } = grant;
    if (!state.schedule.isInUse) await checkMembers(this.#context, call);
    const renewalDue = new Deadline(clock, spec.ttlMs / RENEWALS_PER_TTL);
    let validity = startValidity(clock, spec.ttlMs);
    try {
      const id = await this.#submitGrant(grant, call);
      // A grant that had to wait for a leader would leave too little time for the first renewal.
      if (renewalDue.hasPassed) {
        const renewed = startValidity(clock, spec.ttlMs);
        const isRenewed = await this.#batcher.add(id, Math.min(spec.ttlMs, TIMEOUT_MS_DEFAULT));
        (isRenewed ? validity : renewed).cancel();
        if (isRenewed) validity = renewed;
      }
      const held = new HeldLease(id, spec, validity, {
        onEnd: () => {
          this.#held.delete(id);
          this.keepAlive.delete(held);
          this.exitGuard.update();
        },
        onListener: () => this.exitGuard.update(),
      });
      this.#held.set(id, held);
      this.exitGuard.update();
      if (held.checkValid()) this.#notifyHolders([id]);
      return held;
    } catch (error) {
      validity.cancel();
      throw error;
    } finally {
      renewalDue.cancel();
    }
  }

  async renew(id: number, options: RenewOptions = {}): Promise<void> {
    checkOptions(options, ["ttlMs", "timeoutMs", "signal"]);
    const { state, member } = this.#context;
    const clock = member.backgroundClock;
    const { ttlMs, ...waitOptions } = options;
    if (ttlMs !== undefined) checkTtl(ttlMs);
    const call = member.call(waitOptions);
    const currentTtlMs = await this.#findTtl(id, call);
    if (currentTtlMs === undefined) throw leaseEnded(id);
    const settle = this.#held.get(id)?.beginRenewal(clock, Math.max(ttlMs ?? 0, currentTtlMs));
    try {
      if (ttlMs !== undefined && ttlMs > currentTtlMs) {
        await submitCommand(this.#context, { type: "renew", ids: [id], ttlMs }, call);
      } else await this.#renewInBatch(id, call);
    } catch (error) {
      settle?.(false);
      throw error;
    }
    settle?.(true);
    if (state.schedule.ttlOf(id) === undefined) throw leaseEnded(id);
  }

  async revoke(id: number, options?: WaitOptions): Promise<boolean> {
    return await this.#revoke(id, this.#context.member.call(options));
  }

  /** Like `revoke`, but during an outage it resolves to false, and keeps trying. */
  async release(id: number, options?: WaitOptions): Promise<boolean> {
    const { member, clock } = this.#context;
    // Throws if an option is invalid.
    const call = member.call(options);
    this.#releasing.add(id);
    try {
      await this.#revoke(id, call);
    } catch (error) {
      if (!isOutage(error)) throw error;
      if (member.isRunning) clock.setTimer(LEASE_POLL_MS, () => void this.release(id));
      return false;
    }
    this.#releasing.delete(id);
    return true;
  }

  *list(): Iterable<LeaseInfo> {
    const { state } = this.#context;
    const table = state.tables.of(LEASE);
    for (const row of new CursorIterable<Row>(table, () => table.ids())) {
      const { ttlMs, lock, candidate } = specOf(row);
      const election = candidate && { kind: candidate.kind, id: candidate.id };
      const id = Number(row.id);
      yield { id, ttlMs: state.schedule.ttlOf(id) ?? ttlMs, lock, election };
    }
  }

  /** Returns the object that the application gets. Its methods can be destructured. */
  handleOf(held: HeldLease): Lease {
    return {
      id: held.id,
      get signal() {
        return held.signal;
      },
      renew: async (options) => {
        held.assertValid();
        await this.renew(held.id, options);
        held.assertValid();
      },
      release: (options) => this.release(held.id, options),
      [Symbol.asyncDispose]: async () => {
        await this.release(held.id);
      },
    };
  }

  async #submitGrant(grant: Grant, call: LogCall): Promise<number> {
    for (;;) {
      const submitted = submitCommand(this.#context, grant, call);
      if (grant.spec.request !== undefined) this.#grantsInFlight.add(submitted);
      const id = await submitted.finally(() => this.#grantsInFlight.delete(submitted));
      if (id !== undefined) return id;
      // A lease that this process has given up is no reason to refuse its next call.
      const holder = holderOf(this.#context.state, grant.spec);
      if (holder !== undefined && this.#releasing.has(holder)) {
        await this.#revoke(holder, call);
        continue;
      }
      // A later entry may already have removed the cause.
      const refusal = findGrantRefusal(this.#context.state, grant);
      if (refusal !== undefined) throw refusal;
    }
  }

  async #revoke(id: number, call: LogCall): Promise<boolean> {
    this.#held.get(id)?.end("was released");
    if ((await this.#findTtl(id, call)) === undefined) return false;
    return (await submitCommand(this.#context, { type: "revoke", id }, call)) !== undefined;
  }

  /** Retries until the deadline, since a repeated renewal does no harm. */
  async #renewInBatch(id: number, call: LogCall): Promise<void> {
    const { member, clock } = this.#context;
    do {
      if (!member.isRunning) throw member.stopError();
      const isApplied = this.#batcher.add(id, TIMEOUT_MS_DEFAULT);
      if (!(await call.waitFor(isApplied))) break;
      if (await isApplied) return;
    } while (await call.waitFor(sleep(clock, LEASE_POLL_MS)));
    throw new StoreError(
      "unavailable",
      `the renewal of lease ${id} was not confirmed; a retry is safe, here or on another member`,
    );
  }

  /** Returns the time to live of a lease. A member that has not seen its grant catches up first. */
  async #findTtl(id: number, call: LogCall): Promise<number | undefined> {
    const { state } = this.#context;
    if (id > state.index) await call.read();
    return state.schedule.ttlOf(id);
  }
}
