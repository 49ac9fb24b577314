// Each member competes for a lock and an election, takes a lock of its own, abandons registrations
// and runs transactions, during faults.
import { isRaftNodeError } from "@waggle/raft";
import type { TestMember } from "@waggle/raft/testing";
import { isStoreError, type LeaseInfo, type Lock } from "../../src/object-store/index.ts";
import { FencedResource } from "./fenced-resource.ts";
import { connect, type Group, startGroup, type Store } from "../object-store/group.ts";

type Member = TestMember<Store>;

const FAULTS_PER_RUN = 5;
const TTLS_MS = [500, 1_500, 3_000];
/** Outlasts the run, so only a release ends such a lease. */
const ENDLESS_TTL_MS = 3_600_000;
const EXPECTED_CODES = ["unavailable", "unknown-outcome", "lease-ended"];

/** A transaction that conflicts with each election and each expiry. */
async function tally(store: Store) {
  await store.update((tx) => tx.put("user", "tally", { email: String(tx.count("counter")) }));
}

class LeaseRun {
  readonly violations: string[] = [];
  readonly coverage = new Map<string, number>();
  readonly #group: Group;
  readonly #skewMs: Map<number, number>;
  readonly #stop = new AbortController();
  readonly #queues = ["lock", "election"].map((name) => ({
    name,
    holders: [] as Lock[],
    resource: new FencedResource((violation) => this.violations.push(violation)),
  }));
  /** Leases that the operator has revoked. Their holders learn of it late. */
  readonly #revoked = new Set<number>();
  /** By lease: until when it was promised, and when a member first saw its end. */
  readonly #promisedMs = new Map<number, number>();
  readonly #endedMs = new Map<number, number>();
  /** For each process, the name of the lock that no other one takes. */
  readonly #ownLocks = new Map<Store, string>();

  constructor(group: Group, skewMs: Map<number, number>) {
    this.#group = group;
    this.#skewMs = skewMs;
  }

  async run() {
    const group = this.#group;
    for (const member of group.members) this.#work(member);
    for (let round = 0; round < FAULTS_PER_RUN; round++) {
      await group.advance(group.random.range(200, 1_500));
      await this.#disturb();
    }
    await group.elected();
    const before = this.#queues.map(({ holders }) => holders.length);
    const haveNewHolders = () =>
      this.#queues.every(({ holders }, at) => holders.length > before[at]!);
    await group.until(haveNewHolders, { what: "new holders", timeoutMs: 20_000 });
    await group.settle(Promise.all(this.#running().map(({ stateMachine }) => tally(stateMachine))));
    this.#stop.abort();
    const running = this.#running().map(({ stateMachine }) => this.#ownLocks.get(stateMachine));
    const mustEnd = ({ ttlMs, lock }: LeaseInfo) =>
      ttlMs < ENDLESS_TTL_MS || running.includes(lock);
    const isEmpty = ({ stateMachine: store }: Member) =>
      ![...store.leases()].some(mustEnd) && store.view().count("counter") === 0;
    await group.until(() => this.#running().every(isEmpty), { what: "expiry", timeoutMs: 12_000 });
    await group.advance(1_000);
    for (const [id, endedMs] of this.#endedMs) {
      const earlyMs = (this.#promisedMs.get(id) ?? 0) - endedMs;
      if (earlyMs > 0 && !this.#revoked.has(id)) {
        throw new Error(`lease ${id} ended ${earlyMs} ms early`);
      }
    }
    group.check();
  }

  #running() {
    return this.#group.members.filter(({ isRunning }) => isRunning);
  }

  #count(what: string) {
    this.#group.record("run", what);
    this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
  }

  async #disturb() {
    const group = this.#group;
    const { random } = group;
    const members = this.#running();
    const victim = (random.chance(0.5) ? group.leader : undefined) ?? random.pick(members);
    const { node, stateMachine: store } = victim;
    const stops: Promise<void>[] = [];
    const faults: Record<string, () => unknown> = {
      freeze: () => victim.freeze(),
      "freeze all": () => members.forEach((member) => member.freeze()),
      partition: () => group.partition([victim.id]),
      "one-way partition": () => members.forEach(({ id }) => group.network.cut(id, victim.id)),
      "slow links": () => members.forEach(({ id }) => group.network.slow(victim.id, id, [50, 400])),
      "stalled disk": () => victim.stall(),
      stop: () => stops.push(victim.stop()),
      "stop all": () => stops.push(...members.map((member) => member.stop())),
      crash: () => victim.crash("power"),
      blackout: () => members.forEach((member) => member.crash("power")),
      transfer: () => void node.transferLeadership(victim.id).catch(this.#ignore),
      snapshot: () =>
        void node.snapshot().catch((error: unknown) => {
          // After a crash, the simulated disk fails all calls of the old process.
          const hasCrashed = !victim.isRunning || victim.node !== node;
          if (!hasCrashed) this.#ignore(error);
        }),
      revoke: () => {
        const [{ id } = { id: 0 }] = store.leases();
        this.#revoked.add(id);
        store.revokeLease(id).catch(this.#ignore);
      },
    };
    for (const { id } of members) this.#skewMs.set(id, random.pick([0, 2_000, -2_000, 1e9, -1e9]));
    if (random.chance(0.1)) {
      await this.#replace(victim);
      return;
    }
    if (random.chance(0.15)) {
      await this.#restartInGoodOrder(victim);
      return;
    }
    for (const name of random.shuffle(Object.keys(faults)).slice(0, random.pick([1, 2]))) {
      if (stops.length > 0) break;
      this.#count(name);
      faults[name]!();
    }
    // The longer outage outlasts the timeout of a grant.
    await group.advance(random.range(100, random.chance(0.15) ? 15_000 : 5_000));
    group.network.heal();
    for (const member of members) {
      member.thaw();
      member.release();
    }
    await group.settle(Promise.all(stops));
    for (const member of members) if (!member.isRunning) await this.#start(member.id);
  }

  /** Stops a member of a healthy group, which must leave none of its locks behind. */
  async #restartInGoodOrder({ id, stateMachine }: Member) {
    const group = this.#group;
    this.#count("orderly restart");
    await group.advance(3_000);
    await group.stop(id);
    const { stateMachine: store } = await group.elected();
    await group.settle(store.read());
    const name = this.#ownLocks.get(stateMachine);
    if ([...store.leases()].some(({ lock }) => lock === name)) {
      this.violations.push(`member ${id} has stopped, and still has its lock`);
    }
    await this.#start(id);
  }

  async #replace(old: Member) {
    const group = this.#group;
    this.#count("replace");
    const { id } = await this.#start(group.members.length + 1);
    for (let isDone = false; !isDone;) {
      const replaced = (await group.elected()).node.replaceMember(old.id, { id });
      isDone = (await group.settle(replaced.catch(this.#ignore))) !== undefined;
      await group.advance(200);
    }
    await group.stop(old.id);
  }

  async #start(id: number) {
    const member = await this.#group.start(id);
    connect(member);
    this.#work(member);
    return member;
  }

  #work(member: Member) {
    const { node, stateMachine: store, clock } = member;
    const { random } = this.#group;
    const pause = (msMax: number) =>
      new Promise<void>((resolve) => clock.setTimer(random.range(0, msMax), resolve));
    const repeat = async (step: () => Promise<void>) => {
      while (!this.#stop.signal.aborted && node.status().state === "running") {
        await step().catch(this.#ignore);
        await pause(600);
      }
    };
    node.subscribe((event) => {
      if (event.type === "state-differs") this.violations.push("the state hashes differ");
    });
    store.subscribe(({ changes }) => {
      for (const { type, object } of changes) {
        const isFirst = type === "delete" && !this.#endedMs.has(object.lease!);
        if (isFirst) this.#endedMs.set(object.lease!, clock.now());
      }
    });
    for (const at of this.#queues.keys()) void repeat(() => this.#compete(store, at, pause));
    void repeat(() => this.#register(store, pause));
    void repeat(() => tally(store));
    this.#ownLocks.set(store, `own ${this.#ownLocks.size}`);
    void repeat(() => this.#lockAlone(store, pause));
  }

  /** Takes a lock that nobody else wants, so `exists` or a lease that stays is a violation. */
  async #lockAlone(store: Store, pause: (msMax: number) => Promise<void>) {
    const { random } = this.#group;
    const lock = await store.lock(this.#ownLocks.get(store)!, {
      ttlMs: ENDLESS_TTL_MS,
      wait: random.chance(0.5),
      timeoutMs: random.pick([2, 300, 60_000]),
      signal: this.#stop.signal,
    });
    this.#count("own lock won");
    await pause(600);
    await lock.release({ timeoutMs: random.pick([1, 10_000]) });
  }

  async #compete(store: Store, queue: number, pause: (msMax: number) => Promise<void>) {
    const { random } = this.#group;
    const { name, holders, resource } = this.#queues[queue]!;
    const options = {
      ttlMs: random.pick(TTLS_MS),
      keepAlive: random.chance(0.85),
      timeoutMs: random.pick([5, 1_000, 60_000, 60_000]),
      signal: this.#stop.signal,
    };
    const lock = await (name === "lock"
      ? store.lock(name, options)
      : store.campaign("counter", name, 0, options));
    this.#count(`${name} won`);
    const isSure = ({ id, signal }: Lock) => !signal.aborted && !this.#revoked.has(id);
    holders.push(lock);
    if (holders.filter(isSure).length > 1) this.violations.push(`two are sure of the ${name}`);
    for (let writes = random.integer(8); writes >= 0 && !lock.signal.aborted; writes--) {
      // The process may freeze between its check and its write.
      await pause(400);
      if (resource.write(lock)) continue;
      this.#count("stale write refused");
      if (isSure(lock)) this.violations.push(`the token ${lock.token} of a holder was refused`);
    }
    if (options.keepAlive) await lock.release();
  }

  async #register(store: Store, pause: (msMax: number) => Promise<void>) {
    const group = this.#group;
    const ttlMs = group.random.pick(TTLS_MS);
    let sentMs = group.nowMs;
    const lease = await store.grantLease({ ttlMs, keepAlive: false });
    this.#promisedMs.set(lease.id, sentMs + ttlMs);
    await store.update((tx) => tx.create("counter", String(lease.id), 0, { lease }));
    for (;;) {
      // Some renewals race with the expiry.
      await pause(ttlMs + 300);
      if (this.#stop.signal.aborted || group.random.chance(0.4)) break;
      sentMs = group.nowMs;
      await store.renewLease(lease.id, { timeoutMs: 2_000 });
      this.#promisedMs.set(lease.id, sentMs + ttlMs);
    }
    this.#count("lease abandoned");
  }

  readonly #ignore = (error: unknown): undefined => {
    const isExpected = isStoreError(error)
      ? EXPECTED_CODES.includes(error.code)
      : isRaftNodeError(error);
    if (!isExpected) this.violations.push(String(error));
  };
}

/** Runs one seed. No two holders overlap, no lease ends early, and each abandoned one expires. */
export async function runLeaseSeed(seed: number) {
  const skewMs = new Map<number, number>();
  await using group = await startGroup(seed, { skewMs });
  const run = new LeaseRun(group, skewMs);
  await run.run().catch((error: unknown) => run.violations.push(String(error)));
  const facts = { coverage: run.coverage, trace: [...group.trace()] };
  const [violation] = run.violations;
  return violation === undefined
    ? ({ ok: true, events: facts.trace.length, facts } as const)
    : ({ ok: false, violation, facts } as const);
}
