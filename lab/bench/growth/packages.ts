// The main calls of the packages that other projects use on their own.
import { buffer } from "node:stream/consumers";
import { Readable } from "node:stream";
import { createTestCluster } from "@waggle/raft/testing";
import { createRandom } from "@waggle/simkit";
import { startTestStore } from "@waggle/store/testing";
import { ScaleCluster } from "../../../packages/gossip-swim/benchmarks/scale/cluster.ts";
import type { Subject } from "./subject.ts";

const ONE = { rounds: 3, isConstant: true };
/** A constant step repeats its call this often, to rise above the noise. */
const CALLS = 200;
const LISTS = 20;
const BATCH = 100;

export const store: Subject = {
  name: "store",
  unit: "objects",
  size: 5_000,
  async run(size, meter) {
    interface Note {
      readonly team: string;
      readonly text: string;
    }
    const validate = (value: unknown) => ({ value: value as Note });
    const schema = { "~standard": { version: 1, vendor: "lab", validate } } as const;
    const indexes = { team: (note: unknown) => (note as Note).team };
    await using notes = await startTestStore({ kinds: { note: { schema, indexes } } });
    const noteAt = (at: number, text = "new"): Note => ({ team: `t${Math.floor(at / 10)}`, text });
    await meter.measure("fill", async () => {
      for (let first = 0; first < size; first += BATCH) {
        await notes.update((tx) => {
          for (let at = first; at < first + BATCH; at++) tx.put("note", `n${at}`, noteAt(at));
        });
      }
    });
    const repeat =
      (call: (at: number, round: number) => Promise<unknown>) => async (round: number) => {
        for (let at = 0; at < CALLS; at++) await call(at, round);
      };
    const put = (at: number, round: number) =>
      notes.update((tx) => tx.put("note", `n${at}`, noteAt(at, `r${round}`)));
    await meter.measure("update", repeat(put), ONE);
    const listTeam = async (at: number) => [
      ...(await notes.read()).listBy("note", "team", `t${at}`),
    ];
    await meter.measure("read and listBy", repeat(listTeam), ONE);
    const list = async (): Promise<void> => {
      for (let call = 0; call < LISTS; call++) Array.from((await notes.read()).list("note"));
    };
    await meter.measure("list", list, { rounds: 3 });
  },
};

export const raft: Subject = {
  name: "raft",
  unit: "entries",
  size: 5_000,
  async run(size, meter) {
    await using cluster = await createTestCluster({
      seed: 1,
      stateMachine: () => ({
        apply: (entries) => entries.map(() => undefined),
        snapshot: () => Readable.from([new Uint8Array(1)]),
        restore: async (_index, chunks) => {
          await buffer(chunks);
        },
      }),
    });
    const leader = await cluster.elected();
    const follower = cluster.members.find((member) => member !== leader)!;
    const submit = (count: number) =>
      cluster.settle(
        Promise.all(Array.from({ length: count }, () => leader.node.submit(new Uint8Array(100)))),
      );
    await cluster.stop(follower.id);
    await meter.measure("submit in batches", async () => {
      for (let done = 0; done < size; done += BATCH) await submit(BATCH);
    });
    await meter.measure("catch up", async () => {
      const { node } = await cluster.start(follower.id);
      await cluster.settle(node.read());
    });
    await meter.measure(
      "submit",
      async () => {
        for (let call = 0; call < CALLS; call++) await submit(1);
      },
      ONE,
    );
    await meter.measure("restart", async () => {
      await cluster.stop(follower.id);
      await cluster.settle((await cluster.start(follower.id)).node.read());
    });
  },
};

export const gossip: Subject = {
  name: "gossip",
  unit: "members",
  size: 100,
  async run(members, meter) {
    const cluster = new ScaleCluster({
      members,
      profile: "lan",
      loss: 0,
      random: createRandom(1),
      onEvent: () => undefined,
    });
    const runFor = (ms: number) => {
      const before = cluster.traffic.bytes;
      cluster.runUntil(cluster.nowMs + ms);
      return Promise.resolve({ bytes: cluster.traffic.bytes - before });
    };
    const reason = "each member repeats news log(N) times";
    await meter.measure("all members, an idle minute", () => runFor(60_000), { rounds: 2 });
    await meter.measure(
      "all members, one crashes",
      (round) => {
        cluster.crash(round);
        return runFor(60_000);
      },
      { rounds: 2, reason },
    );
  },
};
