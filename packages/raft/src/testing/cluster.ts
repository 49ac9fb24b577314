import type { RaftLogger } from "../logger.ts";
import { type CrashKind, type DiskFaultOptions, TestMember } from "./member.ts";
import type { History, Random, Scheduler } from "#simkit";
import { type NodeId, nodeId } from "@waggle/raft-core";
import type { Clock } from "../clock.ts";
import type { RaftNodeEvent } from "../events.ts";
import type { RaftCoreSettings, RaftNodeLimits, SnapshotSettings } from "../options.ts";
import type { StateMachine } from "../state-machine.ts";
import { TestNetwork, type TestNetworkOptions } from "./network.ts";
import { createHistory, createRandom, createScheduler } from "#simkit";
import { assert } from "../internal/assert.ts";
import { AppliedChecker } from "./checked-machine.ts";
import { VirtualTimeRunner } from "./virtual-time-runner.ts";
import { TestClusterError } from "./errors.ts";

/** Default timeout of `until` and `settle` in virtual milliseconds. */
const TIMEOUT_MS = 60_000;

/** Options of a simulated cluster. */
export interface TestClusterOptions<S extends StateMachine> {
  /**
   * Determines all random decisions: the same seed and the same calls give exactly the same run.
   */
  readonly seed: number;
  /** Initial number of members. Their ids start at 1. Default 3. */
  readonly members?: number | undefined;
  /**
   * Creates a member's state machine, once per process start. Must not depend on time or
   * randomness.
   */
  readonly stateMachine: (id: NodeId) => S;
  readonly core?: Omit<RaftCoreSettings, "bootstrap" | "random"> | undefined;
  readonly snapshots?: SnapshotSettings | undefined;
  readonly limits?: Partial<RaftNodeLimits> | undefined;
  readonly diskStallMs?: number | undefined;
  /** Returns the logger of a member. Default: no logs. */
  readonly logger?: ((id: NodeId) => RaftLogger) | undefined;
  readonly network?: TestNetworkOptions | undefined;
  /** Initial behaviour of all disks. `member(id).trouble` changes it. */
  readonly disk?: DiskFaultOptions | undefined;
}

/**
 * A Raft group in one process and in virtual time. Each member runs the production driver and file
 * store on a simulated disk and network. Built-in checkers verify that all members apply the same
 * entries in order, and that each term has one leader. `check` throws if they found a violation.
 */
export class TestCluster<S extends StateMachine = StateMachine> implements AsyncDisposable {
  readonly network: TestNetwork;
  /** A random source for your own faults. It does not affect the members' randomness. */
  readonly random: Random;
  readonly #scheduler: Scheduler = createScheduler();
  readonly #runner = new VirtualTimeRunner(this.#scheduler);
  readonly #options: TestClusterOptions<S>;
  readonly #root: Random;
  readonly #history: History = createHistory();
  readonly #checker = new AppliedChecker();
  readonly #members = new Map<NodeId, TestMember<S>>();
  readonly #leaders = new Map<number, NodeId>();
  readonly #violations: string[] = [];
  readonly #listeners = new Set<(id: NodeId, event: RaftNodeEvent) => void>();

  constructor(options: TestClusterOptions<S>) {
    this.#options = options;
    this.#root = createRandom(options.seed);
    this.random = this.#root.fork("user");
    const random = this.#root.fork("network");
    this.network = new TestNetwork(this.#scheduler, random, options.network ?? {});
  }

  /** Virtual milliseconds since the start. */
  get nowMs(): number {
    return this.#scheduler.now();
  }

  /** Virtual time, for your own code that runs beside the members. */
  get clock(): Clock {
    return {
      now: () => this.nowMs,
      setTimer: (delayMs, run) => this.#scheduler.schedule(delayMs, run),
    };
  }

  /** All members, running or not, in the order of their creation. */
  get members(): readonly TestMember<S>[] {
    return [...this.#members.values()];
  }

  /** The running member that is leader in the highest term, if any. */
  get leader(): TestMember<S> | undefined {
    const leading = this.members.filter(
      (member) => member.isRunning && member.node.status().core.role === "leader",
    );
    const termOf = (member: TestMember<S>): number => member.node.status().core.term;
    return leading.sort((left, right) => termOf(right) - termOf(left))[0];
  }

  /** @throws TestClusterError `not-running` if there is no such member. */
  member(id: number): TestMember<S> {
    const member = this.#members.get(nodeId(id));
    if (member === undefined) throw new TestClusterError("not-running", `there is no member ${id}`);
    return member;
  }

  /**
   * Starts a member's process on its existing disk, and advances time until it runs. A new id gets
   * an empty disk, and becomes a member only after `addMember` on the leader. Rejects with store
   * errors.
   */
  async start(id: number): Promise<TestMember<S>> {
    return this.settle(this.launch(id));
  }

  /** Like `start`, but does not advance time. For code that runs concurrently with a test. */
  async launch(id: number): Promise<TestMember<S>> {
    return this.#launch(nodeId(id), undefined);
  }

  crash(id: number, kind: CrashKind = "power"): void {
    this.member(id).crash(kind);
  }

  async stop(id: number): Promise<void> {
    await this.settle(this.member(id).stop());
  }

  /** Separates these members from all others, in both directions, until `network.heal()`. */
  partition(ids: readonly number[]): void {
    for (const { id } of this.members) {
      for (const other of ids.map(nodeId)) {
        if (ids.includes(id)) continue;
        this.network.cut(id, other);
        this.network.cut(other, id);
      }
    }
  }

  /** Resolves after a number of virtual milliseconds. Does not advance time itself. */
  sleep(ms: number): Promise<undefined> {
    return new Promise((resolve) => {
      this.#scheduler.schedule(ms, () => resolve(undefined));
    });
  }

  /** Advances virtual time. */
  async advance(ms: number): Promise<void> {
    await this.#runner.until(this.nowMs + ms, () => false);
  }

  /** Advances time until a condition is true. @throws TestClusterError `timeout`. */
  async until(condition: () => boolean, options: WaitOptions = {}): Promise<void> {
    const { timeoutMs = TIMEOUT_MS, what = "the condition" } = options;
    if (await this.#runner.until(this.nowMs + timeoutMs, condition)) return;
    const states = this.members.map((member) =>
      member.isRunning ? JSON.stringify(member.node.status()) : `${member.id}: not running`,
    );
    const message = `timeout after ${timeoutMs} virtual ms while waiting for ${what}:\n${states.join("\n")}`;
    throw new TestClusterError("timeout", message);
  }

  /** Advances time until a promise settles, and returns its result. */
  async settle<T>(call: Promise<T>, options: WaitOptions = {}): Promise<T> {
    let isSettled = false;
    const end = (): void => {
      isSettled = true;
    };
    call.then(end, end);
    await this.until(() => isSettled, { what: "the end of a call", ...options });
    return call;
  }

  /**
   * Advances time until there is a leader that has applied an entry of its own term, and all
   * running voters know it.
   */
  async elected(options: WaitOptions = {}): Promise<TestMember<S>> {
    let found: TestMember<S> | undefined;
    const isElected = (): boolean => {
      found = this.leader;
      if (found === undefined) return false;
      const { id, node } = found;
      const { core, applied } = node.status();
      if (applied < core.commit || core.commit < core.lastIndex) return false;
      const { voters } = core.confState;
      const others = this.members.filter((other) => other.isRunning && voters.includes(other.id));
      return others.every((other) => other.node.status().leader === id);
    };
    await this.until(isElected, { what: "a leader that all members know", ...options });
    assert(found !== undefined, "a wait for a leader must end with one");
    return found;
  }

  /** Subscribes to the events of all members. Returns an unsubscribe function. */
  subscribe(listener: (id: NodeId, event: RaftNodeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Adds a line to the history of the run. */
  record(who: string, what: string): void {
    this.#history.record(this.nowMs, who, what);
  }

  /** The history of the run, as lines. */
  trace(): readonly string[] {
    return this.#history.lines();
  }

  /**
   * A hash of everything that was applied, reported or recorded. Two equal runs have the same
   * digest.
   */
  digest(): string {
    return this.#history.digest();
  }

  /** Violations that the built-in checkers found so far. */
  get violations(): readonly string[] {
    return [...this.#violations, ...this.#checker.violations];
  }

  /** @throws TestClusterError `violation`, with all violations. */
  check(): void {
    if (this.violations.length === 0) return;
    throw new TestClusterError("violation", this.violations.join("\n"));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const member of this.members) if (member.isRunning) member.crash("process");
    await this.advance(0);
  }

  /** Starts all initial members. Called once, by {@link createTestCluster}. */
  async begin(): Promise<void> {
    const count = this.#options.members ?? 3;
    const voters = Array.from({ length: count }, (_, at) => nodeId(at + 1));
    for (const id of voters) await this.settle(this.#launch(id, voters));
  }

  async #launch(id: NodeId, bootstrap: readonly NodeId[] | undefined): Promise<TestMember<S>> {
    const member = this.#members.get(id) ?? this.#createMember(id);
    await member.start(bootstrap);
    return member;
  }

  #createMember(id: NodeId): TestMember<S> {
    const { core, snapshots, limits, diskStallMs, stateMachine, logger } = this.#options;
    const parts = {
      scheduler: this.#scheduler,
      clock: this.clock,
      network: this.network,
      checker: this.#checker,
      stateMachine,
      settings: { core, snapshots, limits, diskStallMs },
      logger,
      record: (who: NodeId, what: string) => this.record(`member ${who}`, what),
      onEvent: (who: NodeId, event: RaftNodeEvent) => this.#onEvent(who, event),
    };
    const member = new TestMember<S>(id, parts, this.#root.fork(`member ${id}`));
    member.trouble(this.#options.disk ?? {});
    this.#members.set(id, member);
    return member;
  }

  #onEvent(id: NodeId, event: RaftNodeEvent): void {
    this.record(`member ${id}`, describe(event));
    if (event.type === "role" && event.role === "leader") {
      const known = this.#leaders.getOrInsert(event.term, id);
      if (known !== id) {
        this.#violations.push(`members ${known} and ${id} both lead in term ${event.term}`);
      }
    }
    for (const listener of this.#listeners) listener(id, event);
  }
}

/** Timeout and description of a condition. */
export interface WaitOptions {
  /** Default 60 000. */
  readonly timeoutMs?: number | undefined;
  /** For the error message. */
  readonly what?: string | undefined;
}

/**
 * Creates and starts a simulated cluster. Advance time, for example with `elected`, to let it elect
 * a leader.
 */
export async function createTestCluster<S extends StateMachine>(
  options: TestClusterOptions<S>,
): Promise<TestCluster<S>> {
  const cluster = new TestCluster(options);
  await cluster.begin();
  return cluster;
}

function describe(event: RaftNodeEvent): string {
  switch (event.type) {
    case "role":
      return `${event.role} in term ${event.term}, leader ${event.leader ?? "unknown"}`;
    case "members":
      return `members at ${event.index}: ${JSON.stringify(event.confState)}`;
    case "failed":
      return `failed: ${String(event.error)}`;
    default:
      return JSON.stringify(event);
  }
}
