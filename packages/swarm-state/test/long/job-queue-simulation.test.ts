// Each of three members adds jobs, works on them, and follows the queue with a watch. Meanwhile an
// operator updates the members one by one, and rolls one back for a while.
import { createTestCluster, type TestCluster } from "@waggle/raft/testing";
import * as v from "valibot";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { createObjectStore, isStoreError } from "../../src/object-store/index.ts";
import type { Kind, ObjectStore } from "../../src/object-store/index.ts";

interface Job {
  state: string;
  timeout: number;
  runs: number;
  worker?: string | undefined;
  priority?: number | undefined;
}
type Release = Kind<Job, Job, "state">;
type Store = ObjectStore<{ job: Release }>;

const toMs = (seconds: number) => seconds * 1_000;
const indexes = { state: (job: Job) => job.state };
const zod = z.object({
  state: z.string(),
  timeout: z.number().transform(toMs),
  runs: z.int(),
  worker: z.string().optional(),
});
const entries = {
  state: v.string(),
  timeout: v.pipe(v.number(), v.transform(toMs)),
  runs: v.number(),
  worker: v.optional(v.string()),
};
const migrations = [(job: Job) => ({ ...job, timeout: job.timeout / 1_000, priority: 0 })];

const UPDATES: Record<string, readonly [Omit<Release, "indexes">, Omit<Release, "indexes">]> = {
  "an optional field in Zod": [
    { schema: zod },
    { schema: zod.extend({ priority: z.int().optional() }) },
  ],
  "a migration in strict Zod": [
    { schema: zod.strict() },
    { schema: zod.extend({ priority: z.int() }).strict(), migrations },
  ],
  "an optional field in strict Valibot": [
    { schema: v.strictObject(entries) },
    { schema: v.strictObject({ ...entries, priority: v.optional(v.number()) }) },
  ],
  "a migration in Valibot": [
    { schema: v.object(entries) },
    { schema: v.object({ ...entries, priority: v.number() }), migrations },
  ],
};

/** Only the loss of a leader or of the member itself may fail a call. */
function ignoreOutage(error: unknown): void {
  if (!isStoreError(error) || !["unavailable", "unknown-outcome"].includes(error.code)) throw error;
}

/** One run of a member's program. */
class Worker {
  /** The jobs according to the watch. */
  readonly watched = new Map<string, Job>();
  readonly store: Store;
  readonly #name: string;

  constructor(store: Store, name: string) {
    this.store = store;
    this.#name = name;
  }

  async watch(signal: AbortSignal): Promise<void> {
    const list = () => {
      for (const { id, value } of this.store.view().list("job")) this.watched.set(id, value);
    };
    list();
    for await (const { changes, restored } of this.store.watch({ kind: "job", signal })) {
      if (restored) list();
      for (const { object } of changes) this.watched.set(object.id, object.value);
    }
  }

  /** Finishes the job that this member has, or else claims one. */
  async work(): Promise<void> {
    await this.store.update((tx) => {
      const running = [...tx.listBy("job", "state", "running")];
      const own = running.find(({ value }) => value.worker === this.#name);
      const [next] = tx.listBy("job", "state", "waiting");
      if (own !== undefined) {
        tx.patch("job", own.id, { state: "done", worker: undefined });
      } else if (next !== undefined) {
        tx.patch("job", next.id, {
          state: "running",
          worker: this.#name,
          runs: next.value.runs + 1,
        });
      }
    });
  }
}

const firstSeed = Number(process.env["TEST_SEED"] ?? 1);
const seeds = Array.from(
  { length: Number(process.env["TEST_SEEDS"] ?? 1) },
  (_, n) => firstSeed + n,
);

describe.each(Object.entries(UPDATES))("a rolling update with %s", (_name, [before, after]) => {
  test.each(seeds)("runs each job once, and keeps its fields, seed %i", async (seed) => {
    const updated = new Set<number>();
    const errors: unknown[] = [];
    const cluster: TestCluster<Store> = await createTestCluster({
      seed,
      snapshots: { intervalEntries: 40, trailingEntries: 5 },
      stateMachine: (id) =>
        createObjectStore({
          kinds: { job: { ...(updated.has(id) ? after : before), indexes } },
          clock: {
            now: () => cluster.nowMs,
            setTimer: (ms, call) => cluster.clock.setTimer(ms, call),
          },
          onError: (error) => errors.push(error),
        }),
    });
    const end = new AbortController();
    const workers = new Map<number, Worker>();
    const start = ({ id, stateMachine, node }: (typeof cluster.members)[number]) => {
      stateMachine.connect(node);
      const worker = new Worker(stateMachine, String(id));
      workers.set(id, worker);
      worker.watch(end.signal).catch((error: unknown) => end.signal.aborted || errors.push(error));
    };
    cluster.members.forEach(start);
    await cluster.elected();

    /** The confirmed jobs, and whether an updated member has added them. */
    const added = new Map<string, boolean>();
    let isRunning = true;
    const load = [1, 2, 3].map(async (id) => {
      for (let turn = 0; isRunning; turn++) {
        const [worker, isNew, jobId] = [workers.get(id), updated.has(id), `${turn}/${id}`];
        const job = { state: "waiting", timeout: 30, runs: 0, ...(isNew && { priority: 7 }) };
        const add = worker?.store.update((tx) => tx.create("job", jobId, job));
        await add?.then(() => added.set(jobId, isNew), ignoreOutage);
        await worker?.work().catch(ignoreOutage);
        await cluster.sleep(100);
      }
    });
    // Each act updates a member, or rolls it back.
    for (const id of [1, 2, 1, 3, 1]) {
      await cluster.advance(1_000);
      workers.delete(id);
      if (cluster.random.chance(0.5)) cluster.crash(id);
      else await cluster.stop(id);
      if (!updated.delete(id)) updated.add(id);
      await cluster.advance(500);
      await cluster.settle(cluster.launch(id).then(start));
    }
    isRunning = false;
    await cluster.settle(Promise.all(load));
    const view = workers.get(1)!.store.view();
    while (view.countBy("job", "state", "done") < view.count("job")) {
      for (const worker of workers.values()) {
        await cluster.settle(worker.work().catch(ignoreOutage));
      }
    }
    await cluster.advance(1_000);

    const jobs = new Map(Array.from(view.list("job"), ({ id, value }) => [id, value]));
    const migrated = after.migrations && { priority: 0 };
    for (const [id, isNew] of added) {
      const newFields = isNew ? { priority: 7 } : migrated;
      expect(jobs.get(id), id).toEqual({ state: "done", timeout: 30_000, runs: 1, ...newFields });
    }
    for (const { watched } of workers.values()) expect(watched).toEqual(jobs);
    expect([errors, new Set(added.values()).size]).toEqual([[], 2]);
    end.abort();
    cluster.check();
    await cluster[Symbol.asyncDispose]();
  });
});
