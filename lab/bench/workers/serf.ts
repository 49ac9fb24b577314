import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { startOn } from "../start-on.ts";

const WAIT = { timeoutMs: 180_000, pollMs: 200 };

/**
 * A steady stream of joins keeps all agents gossiping. Hundreds of them then fill a slow machine,
 * suspect each other, and do not recover.
 */
const JOIN_PAUSE_MS = 4_000;

/** The size of a group of joins, times the agents that must learn of it. */
const NEWS_PER_GROUP = 400;
const GROUP_SIZE_MAX = 10;

/** What the log of one agent shows. */
interface Agent {
  readonly pid: number;
  readonly kill: () => void;
  readonly alive: Set<string>;
  readonly dead: Set<string>;
  /** How often it has learned that a member is dead. */
  verdicts: number;
  /** How often it has refuted a suspicion of itself, or its death. */
  accusations: number;
}

/** Serf agents with their defaults and with encryption, one on each host. */
export class SerfCluster implements Disposable {
  readonly #key = randomBytes(16).toString("base64");
  readonly #seeds: readonly Host[];
  readonly #agents = new Map<Host, Agent>();

  constructor(seeds: readonly Host[]) {
    this.#seeds = seeds;
    for (const host of seeds) this.#start(host);
  }

  /** Starts agents in groups, and waits until all know each other. */
  async join(hosts: readonly Host[]): Promise<void> {
    const waiting = [...hosts];
    while (waiting.length > 0) {
      await sleep(JOIN_PAUSE_MS);
      const size = Math.min(GROUP_SIZE_MAX, Math.ceil(NEWS_PER_GROUP / this.#agents.size));
      for (const host of waiting.splice(0, size)) this.#start(host);
    }
    await this.untilKnown("alive", this.#agents.size);
  }

  /** Starts an agent, which joins the seeds. */
  #start(host: Host): void {
    const { pid, kill, output } = startOn(host, [
      ...["serf", "agent", `-node=${host.name}`, `-bind=${host.address}`, `-encrypt=${this.#key}`],
      ...this.#seeds.filter((seed) => seed !== host).map(({ address }) => `-retry-join=${address}`),
      "-retry-interval=1s",
    ]);
    const agent: Agent = {
      pid,
      kill,
      alive: new Set(),
      dead: new Set(),
      verdicts: 0,
      accusations: 0,
    };
    this.#agents.set(host, agent);
    output.on("line", (line) => {
      if (line.includes("memberlist: Refuting")) agent.accusations += 1;
      const [, event, name] = /serf: EventMember(Join|Failed): (\S+)/.exec(line) ?? [];
      if (name === undefined) return;
      const [from, to] = event === "Join" ? [agent.dead, agent.alive] : [agent.alive, agent.dead];
      from.delete(name);
      to.add(name);
      if (event === "Failed") agent.verdicts += 1;
    });
  }

  kill(host: Host): void {
    this.#agents.get(host)!.kill();
    this.#agents.delete(host);
  }

  /** Overloaded agents would leave no CPU for the removal of their hosts. */
  [Symbol.dispose](): void {
    for (const host of this.#agents.keys()) this.kill(host);
  }

  pidOn(host: Host): number {
    return this.#agents.get(host)!.pid;
  }

  /** A counter of each agent that runs. */
  counts(name: "verdicts" | "accusations"): number[] {
    return Array.from(this.#agents.values(), (agent) => agent[name]);
  }

  /** Waits until each agent has at least so many members in this state. */
  untilKnown(state: "alive" | "dead", count: number): Promise<true> {
    const look = (): true | undefined =>
      [...this.#agents.values()].every((agent) => agent[state].size >= count) || undefined;
    return waitUntil(`all Serf agents to know ${count} ${state} members`, look, WAIT);
  }
}
