import type { Random } from "@waggle/simkit";
import type { SimulatedSwarm } from "../../src/testing/index.ts";

/** A random sequence of events in a simulated swarm. */
export abstract class RandomRun {
  /** How often each kind of event has happened. */
  readonly coverage = new Map<string, number>();
  protected readonly swarm: SimulatedSwarm;
  protected readonly random: Random;

  constructor(swarm: SimulatedSwarm, random: Random) {
    this.swarm = swarm;
    this.random = random;
  }

  /** Counts an event, and adds it to the trace. */
  protected count(what: string): void {
    this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
    this.swarm.record("run", what);
  }
}
