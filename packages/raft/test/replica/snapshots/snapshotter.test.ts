import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { nodeId, type StateMachine } from "../../../src/index.ts";
import { SNAPSHOT_ENTRY_BYTES } from "../../../src/limits.ts";
import { describe, expect, it, vi } from "vitest";
import { Cluster } from "../../cluster.ts";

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

describe("snapshots by default", () => {
  // The state is as large as a log of 12,000 small entries.
  const STATE_BYTES = 12_000 * (SNAPSHOT_ENTRY_BYTES + 1);

  function createMachine(bytes: number) {
    return {
      apply: (entries) => entries.map(() => undefined),
      snapshot: vi.fn(() => Readable.from([new Uint8Array(bytes)])),
      restore: async (_index, chunks) => {
        await buffer(chunks);
      },
    } satisfies StateMachine;
  }

  async function write(cluster: Cluster, thousands: number): Promise<void> {
    const { node } = await cluster.elect();
    for (let done = 0; done < thousands; done += 1) {
      await cluster.finish(Promise.all(Array.from({ length: 1_000 }, () => node.propose(DELETE))));
    }
    await cluster.pass(200);
  }

  it("wait until the log is as large as the state, unless an interval is given", async () => {
    const machines = {
      taken: createMachine(STATE_BYTES),
      restarted: createMachine(STATE_BYTES),
      received: createMachine(STATE_BYTES),
      explicit: createMachine(STATE_BYTES),
    };
    const counts = () => Object.values(machines).map(({ snapshot }) => snapshot.mock.calls.length);
    await using cluster = await Cluster.start([1], { stateMachine: machines.taken });
    const { node } = await cluster.elect();
    for (const id of [2, 3, 4]) await cluster.finish(node.addLearner(nodeId(id)));
    await cluster.finish(node.snapshot());
    await cluster.add(2, { stateMachine: machines.restarted });
    await cluster.add(3, { stateMachine: machines.received });
    await cluster.add(4, {
      stateMachine: machines.explicit,
      snapshots: { intervalEntries: 10_000 },
    });
    for (const id of [2, 3, 4]) await cluster.finish(cluster.get(id).node.read());
    await cluster.stop(2);
    await cluster.add(2, { stateMachine: machines.restarted });
    await write(cluster, 11);
    expect(counts()).toEqual([1, 0, 0, 1]);
    await write(cluster, 1);
    expect(counts()).toEqual([2, 1, 1, 1]);
  });

  it("follow 10,000 entries if the state is small", async () => {
    const stateMachine = createMachine(1);
    await using cluster = await Cluster.start([1], { stateMachine });
    await write(cluster, 10);
    expect(stateMachine.snapshot).toHaveBeenCalledOnce();
  });
});
