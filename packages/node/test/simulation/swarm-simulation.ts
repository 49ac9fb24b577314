import { createRandom, type Random, type SeedOutcome } from "@waggle/simkit";
import { Administrator } from "./administrator.ts";
import { findDifference } from "./convergence.ts";
import { StateChecker } from "./state-checker.ts";
import { createSimulatedSwarm, type SimulatedSwarm } from "./swarm.ts";
import { Troublemaker } from "./troublemaker.ts";

/** Virtual time with faults, and the longest time until every service runs after them. */
const TROUBLE_MS = 15_000;
const CONVERGENCE_MS = 240_000;
/** After that, nothing may change for this time. */
const QUIET_MS = 10_000;
const POLL_MS = 500;
const REPAIR_INTERVAL_MS = 2_000;
/** After that, users try another manager: one that has crashed or stopped never answers. */
const REPAIR_TIMEOUT_MS = 30_000;

export interface SwarmFacts {
  /** Two equal runs have the same digest. */
  readonly digest: string;
  readonly coverage: ReadonlyMap<string, number>;
  readonly trace: readonly string[];
}

export type SwarmOutcome = SeedOutcome & { readonly facts: SwarmFacts };

class Violation extends Error {}

class Run {
  readonly coverage = new Map<string, number>();
  readonly #swarm: SimulatedSwarm;
  readonly #random: Random;
  readonly #checker: StateChecker;
  readonly #administrator: Administrator;
  readonly #troublemaker: Troublemaker;
  readonly #state: RunState;

  constructor(swarm: SimulatedSwarm, random: Random, state: RunState) {
    this.#swarm = swarm;
    this.#random = random;
    this.#state = state;
    this.#checker = state.checker;
    const count = (what: string): void => {
      this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
      swarm.cluster.record("run", what);
    };
    const { fail } = state;
    this.#administrator = new Administrator({ swarm, count, fail, random: random.fork("users") });
    this.#troublemaker = new Troublemaker({ swarm, count, random: random.fork("trouble") });
  }

  async go(): Promise<void> {
    const { cluster } = this.#swarm;
    await this.#start();
    this.#state.isTroubled = true;
    void this.#repeat(1_500, () => this.#administrator.act());
    void this.#repeat(2_500, () => this.#troublemaker.act());
    await this.#advance(TROUBLE_MS);
    this.#state.isTroubled = false;
    cluster.record("run", "the faults end");
    void this.#troublemaker.mend().catch((error: unknown) => this.#state.fail(String(error)));
    await this.#converge();
    const { index } = this.#checker;
    await this.#advance(QUIET_MS);
    if (this.#checker.index !== index) throw new Violation("the state changes without a reason");
    const difference = findDifference(this.#swarm);
    if (difference !== undefined) throw new Violation(`no longer converged: ${difference}`);
    this.#administrator.check([...this.#swarm.leader!.store!.view().list("service")]);
    await this.#advance(0);
  }

  async #start(): Promise<void> {
    const { cluster } = this.#swarm;
    await cluster.settle(this.#swarm.init());
    const managers = this.#random.pick([1, 1, 3, 3, 3, 3, 3, 5]);
    const workers = 1 + this.#random.integer(3);
    for (let at = 1; at < managers + workers; at += 1) {
      const role = at < managers ? "manager" : "worker";
      await cluster.settle(this.#swarm.join(this.#swarm.addHost(), role));
    }
  }

  /** Starts actions at random times while there is trouble, without waiting for their end. */
  async #repeat(averageMs: number, act: () => Promise<void>): Promise<void> {
    while (this.#state.isTroubled) {
      act().catch((error: unknown) => this.#state.fail((error as Error).stack ?? String(error)));
      await this.#swarm.cluster.sleep(this.#random.range(0, 2 * averageMs));
    }
  }

  async #advance(ms: number): Promise<void> {
    await this.#swarm.cluster.advance(ms);
    this.#swarm.cluster.check();
    const [first] = this.#state.violations;
    if (first !== undefined) throw new Violation(first);
  }

  /**
   * Users mend what keeps services from running, until all of them run. Before they have nothing left to mend, and all
   * requests are answered, the swarm will still change.
   */
  async #converge(): Promise<void> {
    const { cluster } = this.#swarm;
    const endMs = cluster.nowMs + CONVERGENCE_MS;
    const repairs = { isOver: false, isDone: false };
    void this.#repair(repairs).catch((error: unknown) => this.#state.fail(String(error)));
    for (;;) {
      await this.#advance(POLL_MS);
      const isSettled = repairs.isDone && this.#administrator.isIdle;
      const difference = isSettled ? findDifference(this.#swarm) : "users still change it";
      if (difference === undefined) break;
      if (cluster.nowMs <= endMs) continue;
      const seconds = CONVERGENCE_MS / 1_000;
      throw new Violation(`not converged ${seconds} s after the faults: ${difference}`);
    }
    repairs.isOver = true;
  }

  async #repair(repairs: { readonly isOver: boolean; isDone: boolean }): Promise<void> {
    const { cluster } = this.#swarm;
    while (!repairs.isOver) {
      const timeout = cluster.sleep(REPAIR_TIMEOUT_MS).then(() => false);
      repairs.isDone = await Promise.race([this.#administrator.repair(), timeout]);
      await cluster.sleep(REPAIR_INTERVAL_MS);
    }
  }
}

interface RunState {
  isTroubled: boolean;
  readonly checker: StateChecker;
  readonly violations: string[];
  readonly fail: (text: string) => void;
}

/** Runs one seed: a whole swarm of production code, with faults, until all services run as they should. */
export async function runSwarmSeed(seed: number): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("swarm");
  const violations: string[] = [];
  const fail = (text: string): void => {
    record(`violation: ${text}`);
    violations.push(text);
  };
  let record: (what: string) => void = () => undefined;
  const checker = new StateChecker({ record: (what) => record(what), fail });
  const state: RunState = { isTroubled: false, checker, violations, fail };
  const swarm = await createSimulatedSwarm({
    seed,
    random: random.fork("hosts"),
    isTroubled: () => state.isTroubled,
    onApplied: (event) => checker.onApplied(event),
  });
  const { cluster } = swarm;
  record = (what) => cluster.record("state", what);
  const run = new Run(swarm, random, state);
  let violation: string | undefined;
  try {
    await run.go();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    violation = error instanceof Violation ? error.message : (error.stack ?? error.message);
  }
  const facts = { digest: cluster.digest(), coverage: run.coverage, trace: cluster.trace() };
  await cluster[Symbol.asyncDispose]();
  if (violation !== undefined) return { ok: false, violation, facts };
  return { ok: true, events: checker.index, facts };
}

/** The same as lines of text. */
export async function traceSwarmSeed(seed: number): Promise<string[]> {
  return [...(await runSwarmSeed(seed)).facts.trace];
}
