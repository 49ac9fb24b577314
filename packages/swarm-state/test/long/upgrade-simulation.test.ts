// An operator upgrades the program and rolls it back, one member at a time, under load. Its
// clients use `put` carelessly, so only `strictSchemas` keeps the rules.
import { createTestCluster, type TestCluster } from "@waggle/raft/testing";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { createObjectStore, isStoreError } from "../../src/object-store/index.ts";
import type { Kind, ObjectStore, ObjectView } from "../../src/object-store/index.ts";

const step = z.object({ run: z.string() });
const schema = z.object({ name: z.string(), timeout: z.number(), steps: z.array(step) });
const note = z.string().optional();
const wider = schema.extend({ note, steps: z.array(step.extend({ note })) });

type Job = z.infer<typeof wider>;
type Release = Kind<Job, Job, string>;
type Jobs = Record<"job", Release>;
type Cluster = TestCluster<ObjectStore<Jobs>>;

const migrations = [(job: Job) => job];
const indexes = { name: (job: Job) => job.name };
const withDefault = (key: () => number) => ({
  schema: wider.extend({ key: z.number().default(key) }),
  migrations,
});
const upgrades: Record<string, (cluster: Cluster) => Release> = {
  "optional fields": () => ({ schema: wider }),
  "a migration": () => withDefault(() => 1),
  "a random default": (cluster) => withDefault(() => cluster.random.next()),
  "a default from the clock": (cluster) => withDefault(() => Math.floor(cluster.nowMs / 1_000)),
  "a transform": () => ({
    schema: schema.extend({ timeout: z.number().transform((s) => s * 1_000) }),
  }),
  "a unique index": () => ({ schema, indexes, unique: ["name"] }),
  "an asynchronous schema": (cluster) => ({
    schema: wider.refine(() => cluster.sleep(2).then(() => true)),
    indexes,
    migrations,
  }),
};

/** Returns nothing for a refusal that the manual allows. */
function refusal(error: unknown): undefined {
  const codes = ["unavailable", "unknown-outcome", "unreadable", "exists", "misuse"];
  if (!isStoreError(error) || !codes.includes(error.code)) throw error;
}

class Clients {
  readonly faults = new Set<string>();
  /** The index of the first confirmed write of an upgraded member. */
  upgradedAt = Infinity;
  readonly #values = new Map<string, string>();
  #isUnique = false;

  async call({ random }: Cluster, store: ObjectStore<Jobs>, release: Release): Promise<void> {
    const isNew = release !== first;
    const any = () => String(Math.floor(random.next() * 20));
    const [id, name, isSpread] = [any(), any(), random.chance(0.7)];
    this.#compare(await store.read(), isNew);
    const { index, result } = await store.update((tx) => {
      const job = tx.get("job", id);
      const fresh = { timeout: isNew ? 20 : 30, steps: [{ run: "a" }] };
      const notes = isNew && { note: "n", steps: [{ run: "a", note: "n" }] };
      tx.put("job", id, { ...fresh, ...(isSpread && job?.value), ...notes, name });
      const after = tx.get("job", id)!;
      return { job, after, all: [...tx.list("job")] };
    });
    if (isNew) this.upgradedAt = Math.min(this.upgradedAt, index);
    const { job, after, all } = result;
    if (job !== undefined && job.format > after.format) {
      this.faults.add("a newer format was replaced");
    }
    if (job !== undefined && notesOf(after.value) < notesOf(job.value)) {
      this.faults.add("a field was dropped");
    }
    if (after.value.timeout > 20_000) this.faults.add("a transform was applied again");
    if (
      this.#isUnique &&
      index > this.upgradedAt &&
      job?.value.name !== name &&
      all.filter(({ value }) => value.name === name).length > 1
    ) {
      this.faults.add("a unique key was taken twice");
    }
    this.#isUnique ||= release.unique !== undefined;
  }

  #compare(view: ObjectView<Jobs>, isNew: boolean): void {
    for (const job of view.list("job")) {
      try {
        const [key, value] = [[isNew, job.id, job.version].join(), JSON.stringify(job.value)];
        if (value !== (this.#values.get(key) ?? value)) this.faults.add("a version has two values");
        this.#values.set(key, value);
      } catch (error) {
        refusal(error);
      }
    }
  }
}

const first: Release = { schema };
const notesOf = (job: Job) => [job, ...job.steps].filter((part) => "note" in part).length;
const firstSeed = Number(process.env["TEST_SEED"] ?? 1);
const seeds = Array.from(
  { length: Number(process.env["TEST_SEEDS"] ?? 1) },
  (_, n) => firstSeed + n,
);

describe.each(Object.entries(upgrades))("a release with %s", (_name, upgrade) => {
  test.each(seeds)("keeps the rules of the store, seed %i", async (seed) => {
    const releases = new Map<number, Release>();
    const cluster: Cluster = await createTestCluster({
      seed,
      snapshots: { intervalEntries: 40, trailingEntries: 5 },
      stateMachine: (id) =>
        createObjectStore({
          kinds: { job: releases.get(id) ?? first },
          clock: {
            now: () => cluster.nowMs,
            setTimer: (ms, call) => cluster.clock.setTimer(ms, call),
          },
          strictSchemas: true,
          onError: refusal,
        }),
    });
    for (const { stateMachine, node } of cluster.members) stateMachine.connect(node);
    await cluster.elected();
    const clients = new Clients();
    let isRunning = true;
    const load = Array.from({ length: 3 }, async () => {
      while (isRunning) {
        const member = cluster.random.pick(cluster.members);
        const release = releases.get(member.id) ?? first;
        if (member.isRunning) {
          await clients.call(cluster, member.stateMachine, release).catch(refusal);
        }
        await cluster.sleep(60);
      }
    });
    // Each act upgrades a member, or rolls it back.
    for (const id of [1, 2, ...Array.from({ length: 4 }, () => cluster.random.pick([1, 2, 3]))]) {
      await cluster.advance(1_000);
      if (cluster.random.chance(0.5)) cluster.crash(id);
      else await cluster.stop(id);
      if (!releases.delete(id)) releases.set(id, upgrade(cluster));
      await cluster.settle(
        cluster.launch(id).then(({ stateMachine, node }) => stateMachine.connect(node)),
      );
    }
    isRunning = false;
    await cluster.settle(Promise.all(load));
    cluster.check();
    await cluster[Symbol.asyncDispose]();
    if (clients.upgradedAt === Infinity) clients.faults.add("no upgraded member could write");
    expect([...clients.faults].join("; ")).toBe("");
  });
});
