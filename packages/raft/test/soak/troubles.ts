import type { Random } from "@waggle/simkit";
import type { Group } from "./group.ts";
import type { Link } from "./link.ts";
import type { Member } from "./member.ts";
import { setTimeout as sleep } from "node:timers/promises";

/** What may happen to a group, and how often: weights. */
const weights = {
  "kill -9": 5,
  "kill -9 of all": 1,
  freeze: 4,
  "cut one way": 4,
  "cut off": 3,
  "split in two": 1,
  "late return": 3,
  reset: 3,
} as const;

type Trouble = keyof typeof weights;

const troubles = Object.keys(weights) as readonly Trouble[];
/** Troubles of one wave, at most, and milliseconds until one begins and for which it lasts. */
const WAVE_MAX = 4;
const BEGINS_MS_MAX = 1_500;
const LASTS_MS_MAX = 2_000;
/** Operations that the group must do between two waves, so that each meets one that works. */
const WORK = 50;
/** How often trouble goes for whoever leads. */
const LEADER_SHARE = 0.4;

/** What a troublemaker needs to know. */
export interface TroublePorts {
  readonly group: Group;
  readonly random: Random;
  /** How many operations the group has done. */
  readonly done: () => number;
  /** Milliseconds within which the group must work again after each wave. */
  readonly recoveryMs: number;
  /** Once it aborts, no new trouble comes, and what there is ends immediately. */
  readonly over: AbortSignal;
}

/** Makes trouble from a seed: waves of several that overlap, each of which ends by itself. */
export class Troublemaker {
  readonly counts = new Map<string, number>(troubles.map((trouble) => [trouble, 0]));
  readonly #ports: TroublePorts;
  readonly #random: Random;

  constructor(ports: TroublePorts) {
    this.#ports = ports;
    this.#random = ports.random;
  }

  /** Resolves when all faults are repaired: every link whole, every member started and awake. */
  async run(): Promise<void> {
    const { over, group } = this.#ports;
    while (!over.aborted && group.faults.length === 0) {
      const wave = Array.from({ length: 1 + this.#random.integer(WAVE_MAX) }, () => this.#next());
      await Promise.all(wave);
      await this.#work();
    }
  }

  async #work(): Promise<void> {
    const { done, group, over, recoveryMs } = this.#ports;
    const enough = done() + WORK;
    const endAt = performance.now() + recoveryMs;
    while (done() < enough && !over.aborted) {
      if (performance.now() > endAt) {
        group.faults.push(
          `no work was done for ${recoveryMs / 1_000} s after all trouble had ended`,
        );
        return;
      }
      await this.#pause(20);
    }
  }

  #draw(): Trouble {
    return this.#random.pick(troubles.flatMap((name) => Array<Trouble>(weights[name]).fill(name)));
  }

  // All is drawn before the first wait, so that it depends on the seed alone.
  async #next(): Promise<void> {
    const { group, over } = this.#ports;
    const trouble = this.#draw();
    const beginsMs = this.#random.range(0, BEGINS_MS_MAX);
    const lastsMs = this.#random.range(0, LASTS_MS_MAX);
    const goesForLeader = this.#random.chance(LEADER_SHARE);
    const shuffled = this.#random.shuffle(group.members);
    await this.#pause(beginsMs);
    if (over.aborted) return;
    this.counts.set(trouble, (this.counts.get(trouble) ?? 0) + 1);
    const victim = (goesForLeader ? group.leader : undefined) ?? shuffled[0]!;
    const others = shuffled.filter((member) => member !== victim);
    await this.#make(trouble, { victim, others, lastsMs });
  }

  async #make(
    trouble: Trouble,
    about: {
      readonly victim: Member;
      readonly others: readonly Member[];
      readonly lastsMs: number;
    },
  ): Promise<void> {
    const { group } = this.#ports;
    const { victim, others, lastsMs } = about;
    const other = others[0]!;
    switch (trouble) {
      case "kill -9":
        return this.#kill([victim], lastsMs);
      case "kill -9 of all":
        return this.#kill(group.members, lastsMs);
      case "freeze":
        victim.freeze();
        await this.#pause(lastsMs);
        victim.thaw();
        return;
      case "cut one way":
        return this.#cut([group.link(victim.id, other.id)], lastsMs);
      case "cut off":
        return this.#cut(group.linksAround([victim]), lastsMs);
      case "split in two":
        return this.#cut(group.linksAround([victim, other]), lastsMs);
      case "late return":
        return this.#returnLate(others, lastsMs);
      case "reset":
        for (const link of group.linksAround([victim])) link.reset();
    }
  }

  async #kill(victims: readonly Member[], lastsMs: number): Promise<void> {
    await Promise.all(victims.map((victim) => victim.kill()));
    await this.#pause(lastsMs);
    for (const victim of victims) victim.start();
  }

  /** Two who lack the newest writes come back just when nobody leads, and must not lead. */
  async #returnLate(candidates: readonly Member[], lastsMs: number): Promise<void> {
    const { group } = this.#ports;
    const late = candidates.filter((member) => member !== group.leader).slice(0, 2);
    const links = group.linksAround(late);
    for (const link of links) link.cut();
    await this.#pause(lastsMs);
    const { leader } = group;
    await leader?.kill();
    for (const link of links) {
      // What the leader sent them meanwhile would make up for it.
      link.reset();
      link.heal();
    }
    await this.#pause(lastsMs);
    leader?.start();
  }

  async #cut(links: readonly Link[], lastsMs: number): Promise<void> {
    for (const link of links) link.cut();
    await this.#pause(lastsMs);
    for (const link of links) link.heal();
  }

  async #pause(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#ports.over }).catch(() => undefined);
  }
}
