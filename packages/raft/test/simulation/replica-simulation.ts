import type { MapInput, Random, RegisterOutput, SeedOutcome } from "@waggle/simkit";
import { checkLinearizable, createRandom, mapModel } from "@waggle/simkit";
import { isRaftNodeError, type ProposalOutcome, type RaftLogger } from "../../src/index.ts";
import { plainEntry } from "../../src/sessions/index.ts";
import {
  ClientHistory,
  createTestCluster,
  TestClusterError,
  type TestCluster,
  type TestMember,
} from "../../src/testing/index.ts";
import { type ClientParts, runClient } from "./clients.ts";
import { membersOf } from "../../src/replica/base/members.ts";
import { encodeWrite, KeyValueMachine } from "./key-value-machine.ts";
import { drawProfile, type Profile } from "./profile.ts";
import { runRetryingClient } from "./retrying-client.ts";
import { Troublemaker } from "./troublemaker.ts";

/** Virtual milliseconds of trouble. */
const TROUBLE_MS = 8_000;
/** Virtual milliseconds after the end of all trouble within which the group must be whole again. */
const RECOVERY_MS = 60_000;

/** What a run was about, beside its outcome. */
export interface ReplicaFacts {
  readonly digest: string;
  readonly coverage: ReadonlyMap<string, number>;
  readonly trace: readonly string[];
}

export type ReplicaOutcome = SeedOutcome & { readonly facts: ReplicaFacts };

/** One group from its first election to the end of all trouble, and what it promised. */
class Run {
  readonly #cluster: TestCluster<KeyValueMachine>;
  readonly #profile: Profile;
  readonly #random: Random;
  readonly #history: ClientHistory<MapInput, RegisterOutput>;
  readonly #refused = new Set<string>();
  readonly #outcomes = new Map<string, ProposalOutcome>();
  readonly #faults: unknown[] = [];
  readonly #keys: readonly string[];
  readonly coverage = new Map<string, number>();
  /** Who heard of its own removal, since it was started last. */
  readonly #removed = new Set<number>();
  #isOn = true;

  constructor(cluster: TestCluster<KeyValueMachine>, profile: Profile, random: Random) {
    this.#cluster = cluster;
    this.#profile = profile;
    this.#random = random;
    this.#history = new ClientHistory(() => cluster.nowMs);
    this.#keys = Array.from({ length: profile.keys }, (_, at) => `k${at}`);
    cluster.subscribe((id, { type }) => {
      this.#count(`event: ${type}`);
      if (type === "removed") this.#removed.add(id);
      const isSending = cluster.members.some(
        ({ isRunning, node }) => isRunning && node.status().snapshotsSending > 0,
      );
      if (type === "members" && isSending) this.#count("members changed while a snapshot was sent");
    });
    this.#count(`profile: ${profile.name}`);
  }

  get operations(): number {
    return this.#history.counts.done;
  }

  async go(): Promise<void> {
    const parts = this.#parts();
    const troublemaker = new Troublemaker(parts, this.#profile, this.#random.fork("trouble"));
    const work = Array.from({ length: this.#profile.clients }, (_, at) =>
      runClient(`c${at}`, this.#random.fork(`client ${at}`), parts),
    );
    for (let at = 0; at < this.#profile.retryingClients; at += 1) {
      work.push(runRetryingClient(`r${at}`, this.#random.fork(`retrying client ${at}`), parts));
    }
    void this.#keepRunning(this.#random.fork("janitor"));
    void troublemaker.run();
    await this.#cluster.advance(TROUBLE_MS);
    this.#isOn = false;
    troublemaker.mend();
    await this.#startAll();
    await this.#cluster.settle(Promise.all(work), { what: "the end of every client's call" });
    await this.#cluster.settle(troublemaker.settled(), { what: "the end of every change" });
    await this.#recover();
    await this.#readAll();
    await this.#endRemoved();
    this.#cluster.check();
    if (this.#faults.length > 0) throw this.#faults[0];
    this.#checkWrites();
    this.#checkOutcomes();
    this.#checkHistory();
  }

  #parts(): ClientParts {
    return {
      cluster: this.#cluster,
      history: this.#history,
      keys: this.#keys,
      refused: this.#refused,
      outcomes: this.#outcomes,
      sleep: (ms) => this.#cluster.sleep(ms),
      count: (what) => {
        this.#count(what);
      },
      fail: (error) => {
        this.#faults.push(error);
      },
      isOn: () => this.#isOn,
    };
  }

  #count(what: string): void {
    this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
  }

  /** Processes that ended are started again after a while. */
  async #keepRunning(random: Random): Promise<void> {
    for (;;) {
      await this.#cluster.sleep(random.range(50, 1_500));
      if (!this.#isOn) return;
      const down = this.#cluster.members.filter((member) => !member.isRunning);
      if (down.length > 0) await this.#start(random.pick(down));
    }
  }

  async #start(member: TestMember<KeyValueMachine>): Promise<void> {
    // One whose disk failed has not ended by itself.
    member.crash("process");
    this.#removed.delete(member.id);
    try {
      await this.#cluster.launch(member.id);
      this.#count("restart");
    } catch (error) {
      // Its disk is in trouble still: another try will be made.
      this.#count("a start failed");
      this.#cluster.record(`member ${member.id}`, `did not start: ${String(error)}`);
    }
  }

  async #startAll(): Promise<void> {
    for (const member of this.#cluster.members) {
      if (!member.isRunning) await this.#cluster.settle(this.#start(member));
    }
  }

  /** Waits until the group is whole; nobody else writes any more. */
  async #recover(): Promise<void> {
    const leader = await this.#write();
    const voters = leader.node.status().core.confState.voters;
    const behind = (): readonly number[] =>
      voters.filter((id) => {
        const member = this.#cluster.member(id);
        return !member.isRunning || member.node.status().applied < leader.node.status().applied;
      });
    await this.#cluster.until(() => behind().length === 0, {
      timeoutMs: RECOVERY_MS,
      what: "that all members have everything",
    });
    const [first, ...others] = voters.map((id) => this.#cluster.member(id).stateMachine);
    for (const other of others) {
      if (JSON.stringify(other.writes) !== JSON.stringify(first?.writes)) {
        throw new TestClusterError("violation", "members applied different writes");
      }
    }
  }

  /** Writes until it is applied: the group lives. Returns who leads. */
  async #write(): Promise<TestMember<KeyValueMachine>> {
    const deadlineMs = this.#cluster.nowMs + RECOVERY_MS;
    for (let number = 0; ; number += 1) {
      const leader = await this.#cluster.elected({ timeoutMs: RECOVERY_MS });
      const name = `recovery.${number}`;
      const input = { key: "recovery", operation: { kind: "write", value: name } } as const;
      try {
        await this.#cluster.settle(leader.node.propose(plainEntry(encodeWrite({ name, input }))));
        return leader;
      } catch (error) {
        if (!isRaftNodeError(error) || this.#cluster.nowMs > deadlineMs) throw error;
        await this.#cluster.advance(50);
      }
    }
  }

  /** What is there at the end, read from each member, is part of the history. */
  async #readAll(): Promise<void> {
    const leader = await this.#cluster.elected();
    for (const id of leader.node.status().core.confState.voters) {
      const { node, stateMachine } = this.#cluster.member(id);
      await this.#cluster.settle(node.read({ timeoutMs: RECOVERY_MS }));
      for (const key of this.#keys) {
        const input = { key, operation: { kind: "read" } } as const;
        await this.#history.note(`end ${id}`, input, Promise.resolve(stateMachine.get(key)));
      }
    }
  }

  /** Who was removed finds out and ends by itself, if it knows anybody who is still a member. */
  async #endRemoved(): Promise<void> {
    const leader = await this.#cluster.elected();
    const members = membersOf(leader.node.status().core.confState);
    const gone = this.#cluster.members.filter(({ id }) => !members.has(id));
    const staying = (): readonly unknown[] =>
      gone.filter((member) => {
        if (!member.isRunning) return false;
        const known = membersOf(member.node.status().core.confState);
        if (![...known].some((id) => members.has(id))) return false;
        // One that never got as far as its own addition takes itself for a joiner.
        return known.has(member.id) || this.#removed.has(member.id);
      });
    await this.#cluster.until(() => staying().length === 0, {
      timeoutMs: RECOVERY_MS,
      what: "the end of all removed members",
    });
    if (gone.some(({ isRunning }) => !isRunning)) this.#count("a removed member has ended");
  }

  #checkWrites(): void {
    const { writes } = this.#cluster.leader!.stateMachine;
    const found = new Set(writes);
    if (found.size !== writes.length) {
      throw new TestClusterError("violation", "a write was applied twice");
    }
    for (const name of this.#refused) {
      if (found.has(name)) {
        throw new TestClusterError("violation", `${name} was refused, and applied`);
      }
    }
  }

  #checkOutcomes(): void {
    const found = new Set(this.#cluster.leader!.stateMachine.writes);
    for (const [name, outcome] of this.#outcomes) {
      if (outcome === "forgotten" || found.has(name) === (outcome === "applied")) continue;
      throw new TestClusterError("violation", `${name} is said to be ${outcome}, and is not`);
    }
  }

  #checkHistory(): void {
    const verdict = checkLinearizable(mapModel(), this.#history.operations());
    this.#count(`verdict: ${verdict.kind}`);
    if (verdict.kind !== "violation") return;
    const { partition, stuck } = verdict;
    const found = stuck.map((operation) => JSON.stringify(operation)).join("\n  ");
    const message = `not linearizable: nothing explains these calls on ${partition}\n  ${found}`;
    throw new TestClusterError("violation", message);
  }
}

/** Runs one seed: production code, from the driver to the file store, in virtual time. */
export async function runReplicaSeed(seed: number): Promise<ReplicaOutcome> {
  const random = createRandom(seed).fork("replica");
  const profile = drawProfile(seed, random.fork("profile"));
  const delays = random.fork("apply");
  let sleep: (ms: number) => Promise<unknown> = () => Promise.resolve();
  const warnings = new Map<string, number>();
  await using cluster = await createTestCluster({
    seed,
    members: profile.members,
    stateMachine: () =>
      new KeyValueMachine(async () => {
        if (profile.applyMs > 0) await sleep(delays.range(0, profile.applyMs));
      }),
    core: { readMode: profile.readMode },
    diskStallMs: profile.diskStallMs,
    limits: profile.limits,
    logger: () => countingLogger(warnings),
    snapshots: {
      intervalEntries: profile.snapshotEntries,
      trailingEntries: profile.trailingEntries,
    },
  });
  sleep = (ms) => cluster.sleep(ms);
  const run = new Run(cluster, profile, random);
  const facts = (): ReplicaFacts => ({
    digest: cluster.digest(),
    coverage: new Map([...run.coverage, ...warnings]),
    trace: cluster.trace(),
  });
  try {
    await run.go();
    return { ok: true, events: run.operations, facts: facts() };
  } catch (error) {
    const violation = error instanceof TestClusterError ? error.message : String(error);
    const stack = error instanceof TestClusterError ? "" : `\n${(error as Error).stack ?? ""}`;
    return { ok: false, violation: `${profile.name}: ${violation}${stack}`, facts: facts() };
  }
}

/** Counts what members warn of. */
function countingLogger(counts: Map<string, number>): RaftLogger {
  const nothing = (): void => undefined;
  const warn = (message: string): void => {
    const what = `warning: ${message}`;
    counts.set(what, (counts.get(what) ?? 0) + 1);
  };
  return { debug: nothing, info: nothing, warn, error: nothing };
}

/** The same as lines of text. */
export async function traceReplicaSeed(seed: number): Promise<string[]> {
  const { facts } = await runReplicaSeed(seed);
  return [...facts.trace];
}
