import type { StateMachine } from "../../src/index.ts";
import { describe, expect, it } from "vitest";
import { Cluster } from "../cluster.ts";

const LARGE = 100_000;
const [ADD, DELETE] = [new Uint8Array(LARGE), new Uint8Array(1)];
const snapshots = { intervalBytes: 4 * LARGE, trailingBytes: LARGE };

/** A large entry adds a value of its size, and a small one deletes a value. */
class Values implements StateMachine {
  /** The number of values in each snapshot. */
  readonly taken: number[] = [];
  /** Awaited during each snapshot. */
  gate: Promise<void> | undefined;
  #added = 0;
  #deleted = 0;

  apply: StateMachine["apply"] = (entries) =>
    entries.map(({ data }) => (data.byteLength === LARGE ? ++this.#added : ++this.#deleted));

  snapshot(): AsyncIterable<Uint8Array> {
    this.taken.push(this.#added - this.#deleted);
    return this.#chunks(this.#added - this.#deleted);
  }

  restore = (): Promise<void> => Promise.resolve();
  releasedBytes = (): number => this.#deleted * LARGE;

  async *#chunks(count: number): AsyncGenerator<Uint8Array> {
    await this.gate;
    yield new Uint8Array(count * LARGE);
  }
}

async function propose(cluster: Cluster, data: Uint8Array, count: number): Promise<void> {
  const { node } = await cluster.elect();
  for (let done = 0; done < count; done += 1) await cluster.finish(node.propose(data));
  await cluster.breathe();
}

describe("snapshots by size", () => {
  it("become rarer as the state grows, and keep few large trailing entries", async () => {
    const stateMachine = new Values();
    await using cluster = await Cluster.start([1], { stateMachine, snapshots });
    await propose(cluster, ADD, 32);
    expect(stateMachine.taken).toEqual([4, 8, 16, 32]);
    const { firstIndex, lastIndex } = cluster.get(1).node.status().core;
    expect(lastIndex - firstIndex).toBeLessThan(1);
  });

  it("follow small entries that delete much data", async () => {
    const stateMachine = new Values();
    await using cluster = await Cluster.start([1], { stateMachine, snapshots });
    await propose(cluster, ADD, 16);
    await propose(cluster, DELETE, 16);
    expect(stateMachine.taken).toEqual([4, 8, 16, 8, 4, 2, 0]);
  });

  it("cover entries that were applied during the last snapshot", async () => {
    const stateMachine = new Values();
    let open = (): void => undefined;
    stateMachine.gate = new Promise((resolve) => (open = resolve));
    await using cluster = await Cluster.start([1], { stateMachine, snapshots });
    await propose(cluster, ADD, 4);
    await propose(cluster, DELETE, 4);
    open();
    await cluster.pass(100);
    expect(stateMachine.taken).toEqual([4, 0]);
  });
});
