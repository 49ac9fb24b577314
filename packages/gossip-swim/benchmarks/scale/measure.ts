import type { Member, MemberEvent, SwimProfile } from "../../src/index.ts";
import { createRandom, type Random } from "@waggle/simkit";
import { metaOf, nameOf, ScaleCluster } from "./cluster.ts";
import { type Distribution, distributionOf } from "./distribution.ts";

/** What is simulated. */
export interface ScaleRun {
  readonly members: number;
  readonly profile: SwimProfile;
  readonly seed: number;
  /** Percent of packets that are lost. */
  readonly lossPercent: number;
  /** Percent of members that stand still for 5 s again and again. */
  readonly slowPercent: number;
  /** Percent of members per minute that restart. */
  readonly churnPercent: number;
  /** Virtual minutes. */
  readonly minutes: number;
  readonly onProgress: (line: string) => void;
}

/** What came of it. Times are in milliseconds of virtual time. */
export interface ScaleReport {
  /** From an update at one member until each other one has it. */
  readonly update: Distribution;
  /** From a crash until the first member suspects, and until the first declares it failed. */
  readonly firstSuspicion: Distribution;
  readonly firstFailed: Distribution;
  /** From a crash until each living member holds it for failed. */
  readonly failed: Distribution;
  /** Updates and crashes that not all members knew of at the end of their turn. */
  readonly incomplete: number;
  /**
   * As members that were never slowed heard, per 1 000 of their hours: how often a living member
   * was declared failed, and how often one was suspected that was never slowed either. What all of
   * them hear counts once.
   */
  readonly falseFailures: number;
  readonly falseSuspicions: number;
  readonly bytesPerSecond: number;
  readonly packetsPerSecond: number;
  readonly happenings: number;
  readonly memoryMib: number;
  readonly wallSeconds: number;
}

/** An update and some crashes have this long until the next ones. */
const TURN_MS = 30_000;
const WARM_UP_MS = 5_000;
const PAUSE_MS = 5_000;
const BETWEEN_PAUSES_MS = 15_000;

interface Watched {
  readonly startedMs: number;
  readonly tookMs: Map<number, number>;
}

/** Runs one cluster and watches what its members learn, and when. */
export function measureScale(options: ScaleRun): ScaleReport {
  return new Measurement(options).run();
}

class Measurement {
  readonly #options: ScaleRun;
  readonly #random: Random;
  readonly #cluster: ScaleCluster;
  readonly #slow: ReadonlySet<number>;
  readonly #indexes = new Map<string, number>();
  /** Crashes and updates of this turn, by the member that they are about. */
  #crashes = new Map<number, Watched>();
  #updates = new Map<number, Watched>();
  /** Members that restarted lately, about which old news still goes round. */
  readonly #restartedMs = new Map<number, number>();
  readonly #found = {
    update: [] as number[],
    firstSuspicion: [] as number[],
    firstFailed: [] as number[],
    failed: [] as number[],
  };
  readonly #suspectedMs = new Map<number, number>();
  #incomplete = 0;
  /** By member and incarnation. */
  readonly #falseFailures = new Set<string>();
  readonly #falseSuspicions = new Set<string>();

  constructor(options: ScaleRun) {
    this.#options = options;
    this.#random = createRandom(options.seed);
    for (let index = 0; index < options.members; index += 1) {
      this.#indexes.set(nameOf(index), index);
    }
    const slowCount = Math.round((options.members * options.slowPercent) / 100);
    const everybody = Array.from({ length: options.members }, (_, index) => index);
    this.#slow = new Set(this.#random.fork("slow").shuffle(everybody).slice(0, slowCount));
    this.#cluster = new ScaleCluster({
      members: options.members,
      profile: options.profile,
      loss: options.lossPercent / 100,
      random: this.#random.fork("network"),
      onEvent: (at, event) => {
        if ("member" in event && event.type !== "name-conflict") this.#onEvent(at, event);
      },
    });
  }

  run(): ScaleReport {
    const startedMs = performance.now();
    const { members, minutes, onProgress } = this.#options;
    const cluster = this.#cluster;
    for (const index of this.#slow) this.#keepPausing(index);
    cluster.runUntil(WARM_UP_MS);
    const before = cluster.traffic;
    const endMs = WARM_UP_MS + minutes * 60_000;
    while (cluster.nowMs < endMs) {
      this.#beginTurn();
      cluster.runUntil(Math.min(endMs, cluster.nowMs + TURN_MS));
      this.#endTurn();
      const wall = ((performance.now() - startedMs) / 1_000).toFixed(0);
      onProgress(`${(cluster.nowMs / 1_000).toFixed(0)} s simulated in ${wall} s`);
    }
    const seconds = (cluster.nowMs - WARM_UP_MS) / 1_000;
    const healthyHours = ((members - this.#slow.size) * seconds) / 3_600;
    const perMember = (total: number): number => total / seconds / members;
    return {
      update: distributionOf(this.#found.update),
      firstSuspicion: distributionOf(this.#found.firstSuspicion),
      firstFailed: distributionOf(this.#found.firstFailed),
      failed: distributionOf(this.#found.failed),
      incomplete: this.#incomplete,
      falseFailures: (this.#falseFailures.size * 1_000) / healthyHours,
      falseSuspicions: (this.#falseSuspicions.size * 1_000) / healthyHours,
      bytesPerSecond: perMember(cluster.traffic.bytes - before.bytes),
      packetsPerSecond: perMember(cluster.traffic.packets - before.packets),
      happenings: cluster.happenings,
      memoryMib: process.memoryUsage().rss / 1_048_576,
      wallSeconds: (performance.now() - startedMs) / 1_000,
    };
  }

  #beginTurn(): void {
    const cluster = this.#cluster;
    // The others hear of one that has just restarted as a newcomer, whatever becomes of it.
    const isNew = (index: number): boolean => this.#restartedMs.get(index) === cluster.nowMs;
    const healthy = this.#random
      .shuffle([...this.#indexes.values()])
      .filter((index) => !this.#slow.has(index) && cluster.isUp(index) && !isNew(index));
    const { members, churnPercent } = this.#options;
    // Each costs the whole cluster some messages to every member: in the largest ones there are
    // fewer.
    const crashes = Math.max(1, Math.min(5, Math.floor(members / 200), Math.floor(2e4 / members)));
    const [updated, ...rest] = healthy;
    if (updated !== undefined) this.#update(updated);
    for (const index of rest.splice(0, crashes)) {
      cluster.after(this.#random.range(0, 2_000), () => {
        this.#crashes.set(index, { startedMs: cluster.nowMs, tookMs: new Map() });
        cluster.crash(index);
      });
    }
    const restarts = Math.round((members * churnPercent * TURN_MS) / 6_000_000);
    for (const index of rest.splice(0, restarts)) {
      cluster.after(this.#random.range(0, TURN_MS / 2), () => {
        this.#restart(index);
      });
    }
  }

  #update(index: number): void {
    const meta = metaOf(`${this.#cluster.nowMs}`);
    this.#updates.set(index, { startedMs: this.#cluster.nowMs, tookMs: new Map() });
    this.#cluster.act(index, (core, nowMs) => {
      core.update({ meta }, nowMs);
    });
  }

  #endTurn(): void {
    const cluster = this.#cluster;
    const living = [...this.#indexes.values()].filter((index) => cluster.isUp(index));
    const collect = (watched: ReadonlyMap<number, Watched>, into: number[]): void => {
      for (const [about, { startedMs, tookMs }] of watched) {
        const others = living.filter((index) => index !== about && !this.#slow.has(index));
        // One that came back in between may have the news from its join, and is told of no change
        // then.
        const hasHeard = (index: number): boolean =>
          tookMs.has(index) || (this.#restartedMs.get(index) ?? -Infinity) >= startedMs;
        if (!others.every(hasHeard)) this.#incomplete += 1;
        for (const index of others) {
          const took = tookMs.get(index);
          if (took !== undefined) into.push(took);
        }
      }
    };
    collect(this.#updates, this.#found.update);
    collect(this.#crashes, this.#found.failed);
    for (const { tookMs } of this.#crashes.values()) {
      if (tookMs.size > 0) this.#found.firstFailed.push(Math.min(...tookMs.values()));
    }
    const crashed = [...this.#crashes.keys()];
    this.#updates = new Map();
    this.#crashes = new Map();
    this.#suspectedMs.clear();
    for (const index of crashed) this.#restart(index);
  }

  #restart(index: number): void {
    const seed = [...this.#indexes.values()].find(
      (other) => other !== index && this.#cluster.isUp(other) && !this.#slow.has(other),
    );
    if (seed === undefined) return;
    if (this.#cluster.isUp(index)) this.#cluster.crash(index);
    this.#restartedMs.set(index, this.#cluster.nowMs);
    this.#cluster.restart(index, seed);
  }

  #onEvent(at: number, { type, member }: MemberEvent): void {
    const { nowMs } = this.#cluster;
    const index = this.#indexes.get(member.name) ?? -1;
    if (type === "update") {
      const update = this.#updates.get(index);
      if (update !== undefined) update.tookMs.set(at, nowMs - update.startedMs);
      return;
    }
    if (type !== "suspect" && type !== "failed") return;
    const crash = this.#crashes.get(index);
    if (crash === undefined) {
      this.#countFalse(at, type, member);
      return;
    }
    const tookMs = nowMs - crash.startedMs;
    if (type === "failed") crash.tookMs.set(at, tookMs);
    else if (!this.#suspectedMs.has(index)) {
      this.#suspectedMs.set(index, tookMs);
      this.#found.firstSuspicion.push(tookMs);
    }
  }

  /** What is said of one that has just come back may concern its former life. */
  #countFalse(at: number, type: "suspect" | "failed", { name, incarnation }: Member): void {
    const index = this.#indexes.get(name) ?? -1;
    const sinceRestartMs = this.#cluster.nowMs - (this.#restartedMs.get(index) ?? -Infinity);
    if (this.#slow.has(at) || sinceRestartMs < TURN_MS / 2) return;
    const which = `${name} ${incarnation}`;
    if (type === "failed") this.#falseFailures.add(which);
    else if (!this.#slow.has(index)) this.#falseSuspicions.add(which);
  }

  #keepPausing(index: number): void {
    this.#cluster.after(this.#random.range(0, 2 * BETWEEN_PAUSES_MS), () => {
      this.#cluster.pause(index, PAUSE_MS);
      this.#cluster.after(PAUSE_MS, () => {
        this.#keepPausing(index);
      });
    });
  }
}
