import { checkLinearizable, type MapInput, mapModel, type RegisterOutput } from "@waggle/simkit";
import { ClientHistory, type TestCluster } from "../../../src/testing/index.ts";
import type { Machine } from "./machine.ts";

/** Clients move on to a new key this often, so that no later write hides a lost one. */
const KEY_MS = 400;

/** The machines that clients take for one group, and the history of these clients. */
export class Group {
  readonly machines = new Set<Machine>();
  /** The highest version and fencing token that a leader has had. */
  readonly highest = { index: 0, term: 0 };
  readonly history: ClientHistory<MapInput, RegisterOutput>;
  readonly #world: TestCluster;
  readonly #name: string;
  readonly #keys = new Set<string>();
  #writes = 0;

  constructor(world: TestCluster, name: string) {
    this.#world = world;
    this.#name = name;
    this.history = new ClientHistory(() => world.nowMs);
  }

  get running(): readonly Machine[] {
    return [...this.machines].filter(({ isRunning }) => isRunning);
  }

  get leader(): Machine | undefined {
    return this.running.find(
      ({ node, id, isTampered }) => !isTampered && node.status().leader === id,
    );
  }

  /** Starts one random call on a random member. */
  call(): void {
    const { random, nowMs } = this.#world;
    const servers = this.running.filter(({ hasClients }) => hasClients);
    if (servers.length === 0) return;
    const newest = `${this.#name}-${Math.floor(nowMs / KEY_MS)}`;
    this.#keys.add(newest);
    const input: MapInput = random.chance(0.6)
      ? { key: newest, operation: { kind: "write", value: String((this.#writes += 1)) } }
      : { key: random.pick([...this.#keys].slice(-10)), operation: { kind: "read" } };
    void this.#note(random.pick(servers), input);
    const { commit = 0, term = 0 } = this.leader?.node.status().core ?? {};
    this.highest.index = Math.max(this.highest.index, commit);
    this.highest.term = Math.max(this.highest.term, term);
  }

  /** Reads each key on each member. Throws unless the history is linearizable. */
  async check(): Promise<void> {
    const reads = this.running.flatMap((machine) =>
      [...this.#keys].map((key) => this.#note(machine, { key, operation: { kind: "read" } })),
    );
    await Promise.all(reads);
    const verdict = checkLinearizable(mapModel(), this.history.operations());
    if (verdict.kind !== "violation") return;
    throw new Error(`not linearizable: nothing explains ${JSON.stringify(verdict.stuck[0])}`);
  }

  #note({ id, process }: Machine, input: MapInput): Promise<void> {
    return this.history.note(`member ${id}`, input, process!.serve(input));
  }
}
