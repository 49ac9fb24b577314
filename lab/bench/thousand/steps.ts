import { seconds } from "../figures.ts";
import { type Costs, describeCost, watchCosts } from "./cost.ts";
import { availableMemory } from "./guard.ts";
import type { TakeTallies } from "./services.ts";
import type { CrowdedSwarm } from "./swarm.ts";

export type Note = (what: string, figure: string) => void;

/** Does the work of a step. `reached` notes the time since its start. */
export type Work = (reached: (what: string) => void) => Promise<unknown>;

/** Runs the steps of the benchmark, and notes the figures that all of them have. */
export class Steps {
  /** Set once requests flow. */
  takeTallies: TakeTallies | undefined;
  readonly note: Note;
  readonly #swarm: CrowdedSwarm;

  constructor(swarm: CrowdedSwarm, note: Note) {
    this.#swarm = swarm;
    this.note = note;
  }

  async run(name: string, work: Work): Promise<Costs> {
    const swarm = this.#swarm;
    const note: Note = (what, figure) => this.note(`${name}: ${what}`, figure);
    const startedMs = performance.now();
    const takeCosts = watchCosts(swarm);
    await work((what) => note(what, seconds(performance.now() - startedMs)));
    const costs = takeCosts();
    for (const [who, cost] of Object.entries(costs)) note(who, describeCost(cost));
    const reports = await Promise.all(swarm.crowds.map((crowd) => crowd.report("reset")));
    note("longest stall of a crowd", seconds(Math.max(...reports.map(({ stallMs }) => stallMs))));
    note("memory", availableMemory());
    for (const [kind, tally] of Object.entries((await this.takeTallies?.()) ?? {})) {
      const reasons = Object.entries(tally.lost).map(([reason, count]) => `; ${count}× ${reason}`);
      const lost = Object.values(tally.lost).reduce((total, count) => total + count, 0);
      const figure = `${lost} lost of ${tally.sent}, slowest ${seconds(tally.slowestMs)}`;
      note(`requests to the ${kind}`, figure + reasons.join(""));
    }
    note("healthy tasks replaced so far", String(await swarm.replacedOnLiving()));
    return costs;
  }
}
