import { createRandom, type Random, type SeedOutcome } from "@waggle/simkit";
import { Administrator } from "./administrator.ts";
import { ALERT_URLS, AlertReceiver, checkLastingProblem } from "./alert-receiver.ts";
import { findDifference, findStateAlarm, findSurplusSecret } from "./convergence.ts";
import { DataLedger } from "./data-ledger.ts";
import { loseManagers } from "./disaster.ts";
import { checkFillingDisk } from "./filling-disk.ts";
import { findMissingLogs } from "./log-search.ts";
import { MigrationChecker } from "./migration-checker.ts";
import { VolumeKeeper } from "./volume-keeper.ts";
import { Deployer } from "./deployer.ts";
import { StackChecker } from "./stack-checker.ts";
import { NameChecker } from "./name-checker.ts";
import { OneOffChecker, runOneOff } from "./one-off-user.ts";
import { Operator } from "./operator.ts";
import { OutcomeChecker } from "./outcome-checker.ts";
import { runWithoutManagers } from "./outage.ts";
import { StandbyChecker } from "./standby-checker.ts";
import { StateChecker } from "./state-checker.ts";
import { createSimulatedSwarm, type SimulatedSwarm } from "../../src/testing/index.ts";
import { Troublemaker } from "./troublemaker.ts";
import { VariableSetter } from "./variable-setter.ts";
import { Wiretap } from "./wiretap.ts";

/** Virtual time in which faults begin. */
const TROUBLE_MS = 15_000;
/** In some runs, the faults that remain then last longer than every timeout. */
const LONG_FAULTS_MS = 45_000;
/** The longest time until every service runs after the faults. */
const CONVERGENCE_MS = 240_000;
/** After that, the state must come to rest for this time, within the time for new keys. */
const QUIET_MS = 10_000;
const NEW_KEYS_MS = 120_000;
/**
 * A node whose disk was full stores its networks again only after this time. A reboot needs them.
 */
const STORE_RETRY_MS = 30_000;
/** The share of runs with a webhook. Their check takes minutes of virtual time. */
const ALERTS_SHARE = 0.1;
/** The time after a recovery until users look at the swarm. */
const UNATTENDED_MS = 15_000;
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
  readonly #deployer: Deployer;
  readonly #troublemaker: Troublemaker;
  readonly #operator: Operator;
  readonly #variables = new VariableSetter();
  readonly #state: RunState;
  readonly #count: (what: string) => void;

  constructor(swarm: SimulatedSwarm, random: Random, state: RunState) {
    this.#swarm = swarm;
    this.#random = random;
    this.#state = state;
    this.#checker = state.checker;
    const count = (what: string): void => {
      this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
      swarm.record("run", what);
    };
    this.#count = count;
    const { fail, ledger, outcomes } = state;
    const deployer = new Deployer(swarm, random.fork("stack"), count, ledger);
    this.#deployer = deployer;
    this.#administrator = new Administrator({
      swarm,
      count,
      fail,
      deployer,
      keeper: new VolumeKeeper({ swarm, count, ledger, outcomes, random: random.fork("volumes") }),
      random: random.fork("users"),
    });
    this.#troublemaker = new Troublemaker({
      ...state,
      swarm,
      count,
      random: random.fork("trouble"),
    });
    this.#operator = new Operator({ ...state, swarm, count, random: random.fork("operator") });
  }

  async go(): Promise<void> {
    const hasStack = this.#random.chance(0.5);
    if (hasStack) await this.#openShop();
    const alerts = this.#random.fork("alerts");
    const hasAlerts = alerts.chance(ALERTS_SHARE);
    if (hasAlerts) await this.#setAlerts(alerts);
    this.#state.isTroubled = true;
    void this.#repeat(1_500, () => this.#administrator.act());
    if (hasStack) {
      void this.#repeat(4_000, () => this.#administrator.deploy());
      void this.#repeat(5_000, () =>
        Promise.resolve().then(() => {
          this.#state.ledger.work();
        }),
      );
      this.#runOneOffs();
      void this.#repeat(5_000, () => this.#administrator.use((api) => this.#variables.act(api)));
      if (this.#random.chance(0.6)) {
        void this.#repeat(5_000, () => this.#administrator.moveVolume());
      }
      if (this.#random.chance(0.6)) {
        void this.#repeat(5_000, () => this.#administrator.restoreVolume());
      }
      void this.#repeat(5_000, () => this.#troublemaker.harmData());
    }
    void this.#repeat(2_500, () => this.#troublemaker.act());
    void this.#repeat(4_000, () => this.#operator.act());
    void this.#repeat(3_000, () => this.#operator.unlock());
    await this.#advance(TROUBLE_MS);
    this.#state.isTroubled = false;
    if (this.#random.chance(0.1)) await this.#advance(LONG_FAULTS_MS);
    this.#swarm.record("run", "the faults end");
    this.#state.receiver.answer = () => 200;
    void this.#troublemaker.mend().catch((error: unknown) => this.#state.fail(String(error)));
    for (;;) {
      await this.#converge();
      const { ended } = this.#operator;
      if (await this.#becomesQuiet()) break;
      // Otherwise a slow change of the operator was the reason.
      if (this.#operator.ended === ended) throw new Violation("the state changes without a reason");
    }
    if (hasStack) await this.#checkStandbys();
    const difference = findDifference(this.#swarm) ?? this.#state.ledger.findTwoWriters();
    if (difference !== undefined) throw new Violation(`no longer converged: ${difference}`);
    const surplus = await findSurplusSecret(this.#swarm);
    if (surplus !== undefined) throw new Violation(surplus);
    this.#administrator.check([...this.#swarm.leader!.manager!.store.view().list("service")]);
    const loss = this.#variables.findLoss(this.#swarm.leader!.manager!.store.view());
    if (loss !== undefined) throw new Violation(loss);
    const missing = await findMissingLogs(this.#swarm, this.#random.fork("logs"));
    if (missing !== undefined) throw new Violation(missing);
    if (hasAlerts) await this.#checkAlerts(alerts);
    if (hasStack && this.#random.chance(0.25)) await this.#checkDisaster();
    else if (this.#random.chance(0.25)) await this.#checkOutage();
    if (hasStack) await this.#checkStack();
    await this.#advance(0);
  }

  async #setAlerts(random: Random): Promise<void> {
    this.#state.receiver.answer = () => random.pick([200, 200, 503, "hang", "lose"] as const);
    await this.#swarm.settle(this.#swarm.leader!.manager!.control.setAlerts({ urls: ALERT_URLS }));
  }

  /** It ends without alerts, because a disaster takes the state back to messages that were sent. */
  async #checkAlerts(random: Random): Promise<void> {
    const parts = { swarm: this.#swarm, receiver: this.#state.receiver, count: this.#count };
    let mistake = await checkLastingProblem({ ...parts, random });
    if (random.chance(0.3)) mistake ??= await checkFillingDisk(parts.swarm, parts.receiver, random);
    if (mistake !== undefined) throw new Violation(mistake);
    await this.#swarm.settle(this.#swarm.leader!.client.alerts.remove());
    await this.#converge();
  }

  #runOneOffs(): void {
    const random = this.#random.fork("one-offs");
    const options = {
      swarm: this.#swarm,
      random,
      checker: this.#state.oneOffs,
      count: this.#count,
    };
    if (random.chance(0.5)) {
      void this.#repeat(4_000, () =>
        this.#administrator.use((control) => runOneOff(options, control)),
      );
    }
  }

  /** The trouble finds a stack that has data, or one that is still being deployed. */
  async #openShop(): Promise<void> {
    if (this.#random.chance(0.3)) {
      this.#count("a node has the data before the first deployment");
      this.#state.ledger.plant(this.#random.pick(this.#swarm.hosts), "shop_data", "OLD");
      await this.#advance(500);
    }
    const manager = this.#swarm.leader!.manager!;
    await this.#swarm.settle(this.#deployer.begin(manager));
    if (this.#random.chance(0.3)) return;
    await this.#advance(500);
    await this.#swarm.settle(this.#deployer.runBackup(manager.control));
    await this.#advance(3_500);
    for (let round = 0; round < 3 && this.#deployer.wantsPoints; round++) {
      this.#state.ledger.work();
      await this.#advance(3_000);
    }
  }

  /** After the delays that follow failed copies, each copy stays as new as asked. */
  async #checkStandbys(): Promise<void> {
    const { standbys, ledger } = this.#state;
    if (standbys.failovers > 0) this.#count("a failover has ended");
    if (standbys.restores > 0) this.#count("a restore has ended");
    const endMs = this.#swarm.nowMs + CONVERGENCE_MS;
    while (this.#swarm.nowMs < endMs && (await standbys.findLate(this.#swarm)) !== undefined) {
      await this.#advance(REPAIR_INTERVAL_MS);
    }
    for (let round = 0; round < 3; round++) {
      const late = await standbys.findLate(this.#swarm);
      if (late !== undefined) throw new Violation(late);
      ledger.work();
      await this.#advance(REPAIR_INTERVAL_MS);
    }
  }

  async #checkDisaster(): Promise<void> {
    const { ledger, standbys } = this.#state;
    standbys.isOutdated = true;
    const parts = { swarm: this.#swarm, administrator: this.#administrator, count: this.#count };
    await loseManagers({ ...parts, ledger, random: this.#random.fork("disaster") });
    // A user who chose a copy immediately would hide a task that starts on the older one.
    await this.#advance(UNATTENDED_MS);
    await this.#converge();
  }

  async #checkOutage(): Promise<void> {
    if (this.coverage.has("full disk")) await this.#advance(STORE_RETRY_MS);
    const options = { swarm: this.#swarm, random: this.#random.fork("outage"), count: this.#count };
    const running = await runWithoutManagers({ ...options, fail: this.#state.fail });
    await this.#swarm.settle(this.#troublemaker.mend());
    await this.#converge();
    await this.#advance(QUIET_MS);
    const after = this.#swarm.hosts.flatMap(({ tasks }) => tasks.running());
    const stopped = running.find((id) => !after.includes(id));
    if (stopped !== undefined) throw new Violation(`the managers replaced healthy task ${stopped}`);
  }

  async #checkStack(): Promise<void> {
    const { control, store } = this.#swarm.leader!.manager!;
    // It runs only if all its volumes are on one node.
    await this.#swarm.settle(this.#deployer.runBackup(control));
    await this.#converge();
    this.#state.ledger.work();
    const difference =
      this.#state.ledger.findLoss(this.#swarm.hosts) ??
      this.#deployer.findDifference(store.view()) ??
      (await this.#swarm.settle(this.#deployer.remove(control, () => store.view())));
    if (difference !== undefined) throw new Violation(difference);
  }

  /** Keys and certificates may still be replaced. Tasks and services must stay as they are. */
  async #becomesQuiet(): Promise<boolean> {
    const { workChanges } = this.#checker;
    for (let waitedMs = 0; waitedMs < NEW_KEYS_MS; waitedMs += QUIET_MS) {
      const { changes } = this.#checker;
      await this.#advance(QUIET_MS);
      if (this.#checker.workChanges !== workChanges) break;
      if (this.#checker.changes === changes) return true;
    }
    return false;
  }

  /** Starts actions at random times while there is trouble, without waiting for their end. */
  async #repeat(averageMs: number, act: () => Promise<void>): Promise<void> {
    while (this.#state.isTroubled) {
      act().catch((error: unknown) => this.#state.fail((error as Error).stack ?? String(error)));
      await this.#swarm.sleep(this.#random.range(0, 2 * averageMs));
    }
  }

  async #advance(ms: number): Promise<void> {
    await this.#swarm.advance(ms);
    this.#state.standbys.check();
    const [first] = this.#state.violations;
    if (first !== undefined) throw new Violation(first);
  }

  /**
   * Users fix what keeps services from running, until all of them run. Before they have nothing
   * left to fix, and all requests are answered, the swarm will still change.
   */
  async #converge(): Promise<void> {
    const endMs = this.#swarm.nowMs + CONVERGENCE_MS;
    const repairs = { isOver: false, isDone: false };
    void this.#repair(repairs).catch((error: unknown) => this.#state.fail(String(error)));
    for (;;) {
      await this.#advance(POLL_MS);
      const isSettled = repairs.isDone && this.#administrator.isIdle;
      const difference = isSettled ? findDifference(this.#swarm) : "users still change it";
      if (difference === undefined) break;
      if (this.#swarm.nowMs <= endMs) continue;
      const seconds = CONVERGENCE_MS / 1_000;
      throw new Violation(`not converged ${seconds} s after the faults: ${difference}`);
    }
    repairs.isOver = true;
  }

  async #repair(repairs: { readonly isOver: boolean; isDone: boolean }): Promise<void> {
    while (!repairs.isOver) {
      void this.#operator.unlock();
      const timeout = this.#swarm.sleep(REPAIR_TIMEOUT_MS).then(() => false);
      repairs.isDone = await Promise.race([this.#administrator.repair(), timeout]);
      await this.#swarm.sleep(REPAIR_INTERVAL_MS);
    }
  }
}

interface RunState {
  isTroubled: boolean;
  readonly checker: StateChecker;
  readonly ledger: DataLedger;
  readonly standbys: StandbyChecker;
  readonly outcomes: OutcomeChecker;
  readonly oneOffs: OneOffChecker;
  readonly receiver: AlertReceiver;
  readonly unlockKeys: Set<string>;
  readonly violations: string[];
  readonly fail: (text: string) => void;
}

/** Runs one seed: a swarm of real nodes, with faults, until all services run as they should. */
export async function runSwarmSeed(seed: number): Promise<SwarmOutcome> {
  const random = createRandom(seed).fork("swarm");
  const violations: string[] = [];
  const fail = (text: string): void => {
    record(`violation: ${text}`);
    violations.push(text);
  };
  let record: (what: string) => void = () => undefined;
  const checker = new StateChecker({ record: (what) => record(what), fail });
  const ledger = new DataLedger(fail);
  const migrations = new MigrationChecker(fail);
  const state: RunState = {
    isTroubled: false,
    checker,
    ledger,
    standbys: new StandbyChecker(ledger, fail),
    outcomes: new OutcomeChecker(ledger, fail),
    oneOffs: new OneOffChecker(fail),
    receiver: new AlertReceiver(fail),
    unlockKeys: new Set(),
    violations,
    fail,
  };
  const wiretap = new Wiretap(fail);
  const stacks = new StackChecker(fail);
  const names = new NameChecker(fail);
  const swarm = await createSimulatedSwarm({
    seed,
    managers: random.pick([1, 1, 3, 3, 3, 3, 3, 5]),
    workers: 1 + random.integer(3),
    isTroubled: () => state.isTroubled,
    onWebhook: state.receiver.onWebhook,
    onProgram: (host, program) => {
      const { type, task, volumes } = program;
      if (volumes.length > 0) record(`${host.name}: ${type} of ${task.service.name} ${task.id}`);
      ledger.onProgram(host, program);
      migrations.onProgram(program);
      if (type === "start") names.onStart(host, task);
      state.oneOffs.onProgram(program);
    },
    onApplied: (event, view) => {
      checker.onApplied(event, view);
      wiretap.onApplied(event);
      state.standbys.onApplied(event);
      for (const each of [stacks, ledger, migrations, names]) each.onApplied(event, view);
      state.outcomes.onApplied(event);
      for (const { object } of event.changes) {
        if (object.kind === "cluster" && object.keys?.unlock !== undefined) {
          state.unlockKeys.add(object.keys.unlock);
        }
        const conditions = object.kind === "node" ? object.description?.conditions : [];
        const alarm = conditions?.find(({ kind }) => kind === "identity");
        if (alarm !== undefined) {
          fail(`no node has a copy, but ${object.id} says: ${alarm.message}`);
        }
      }
    },
  });
  ledger.hosts = swarm.hosts;
  swarm.network.onFrame = (frame) => wiretap.onFrame(frame);
  record = (what) => swarm.record("state", what);
  const run = new Run(swarm, random, state);
  let violation: string | undefined;
  try {
    await run.go();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    violation = error instanceof Violation ? error.message : (error.stack ?? error.message);
  }
  violation = findStateAlarm(swarm) ?? violation;
  const facts = { digest: swarm.digest(), coverage: run.coverage, trace: swarm.trace };
  if (violation !== undefined) return { ok: false, violation, facts };
  return { ok: true, events: checker.index, facts };
}

/** The same as lines of text. */
export async function traceSwarmSeed(seed: number): Promise<string[]> {
  return [...(await runSwarmSeed(seed)).facts.trace];
}
