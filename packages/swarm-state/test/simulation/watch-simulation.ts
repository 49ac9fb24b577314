// Members open watches at random moments during faults. A model says what each one must deliver.
import { createTestCluster, type TestCluster, type TestMember } from "@waggle/raft/testing";
import { z } from "zod";
import { decodeEntry } from "../../src/object-store/formats.ts";
import { createObjectStore, isStoreError } from "../../src/object-store/index.ts";
import type { Kinds, ObjectEvent, ObjectStore } from "../../src/object-store/index.ts";

type Store = ObjectStore<Kinds>;
type Member = TestMember<Store>;

const FAULTS_PER_RUN = 6;
const IDS = ["a/1", "a/2", "b/1", "b/2"];
/** This member runs a newer release, which migrates with an asynchronous schema. It only reads. */
const MIGRATING_MEMBER = 3;

/** The committed writes, as they are in the log. */
class WriteModel {
  readonly #byIndex = new Map<number, { id: string; value?: unknown }[]>();
  lastIndex = 0;

  record(index: number, data: Uint8Array) {
    const entry = decodeEntry(index, data)!;
    if ("type" in entry) return;
    this.#byIndex.set(
      index,
      entry.changes.filter(({ kind }) => kind === "job"),
    );
    this.lastIndex = Math.max(this.lastIndex, index);
  }

  /** Describes the first write after an index that a watch of the prefix gets. */
  next(after: number, prefix: string) {
    for (let index = after + 1; index <= this.lastIndex; index++) {
      const changes = this.#byIndex.get(index)?.filter(({ id }) => id.startsWith(prefix)) ?? [];
      if (changes.length > 0) return describe(index, changes);
    }
    return undefined;
  }
}

function describe(index: number, changes: readonly { id: string; value?: unknown }[]) {
  return JSON.stringify([index, changes.map(({ id, value }) => [id, value])]);
}

/** Whether the process of this store has not crashed. */
function isCurrent(member: Member, store: Store) {
  return member.isRunning && member.stateMachine === store;
}

interface Reader {
  readonly start: string;
  readonly node: Member["node"];
  readonly prefix: string;
  /** It has got all writes up to this index, or was told to read them again. */
  position: number;
}

class WatchRun {
  readonly violations: string[] = [];
  readonly coverage = new Map<string, number>();
  readonly #model = new WriteModel();
  readonly #readers = new Set<Reader>();
  group!: TestCluster<Store>;
  #isOver = false;

  createStore(id: number): Store {
    const member = () => this.group.member(id);
    const slowSchema = z.number().refine(() => this.#pause(member(), 300).then(() => true));
    const migrating = { schema: slowSchema, migrations: [(value: unknown) => value] };
    const store: Store = createObjectStore<Kinds>({
      kinds: { job: id === MIGRATING_MEMBER ? migrating : { schema: z.number() } },
      watchEventsMax: 20,
      onError: (error) => this.violations.push(String(error)),
      clock: {
        now: () => this.group.nowMs,
        setTimer: (ms, call) => member().clock.setTimer(ms, call),
      },
    });
    const [apply, restore] = [store.apply.bind(store), store.restore.bind(store)];
    store.apply = (entries) =>
      entries.map((entry) => {
        const [outcome] = apply([entry]);
        if (outcome === "committed") this.#model.record(entry.index, entry.data);
        return outcome;
      });
    store.restore = (index, chunks) => {
      const restored = restore(index, chunks);
      if (isCurrent(member(), store)) this.#open(member(), "restoring");
      return restored;
    };
    return store;
  }

  async run() {
    const { group } = this;
    for (const member of group.members) this.#work(member);
    for (let round = 0; round < FAULTS_PER_RUN; round++) {
      await group.advance(group.random.range(200, 1_000));
      const victim = group.random.pick(group.members);
      group.random.pick([
        () => group.partition([victim.id]),
        () => group.members.forEach(({ id }) => group.network.slow(id, victim.id, [50, 400])),
        () => victim.freeze(),
        () => victim.crash("power"),
      ])();
      await group.advance(group.random.range(100, 4_000));
      group.network.heal();
      victim.thaw();
      if (!victim.isRunning) this.#work(await group.start(victim.id));
    }
    this.#isOver = true;
    await group.advance(15_000);
    for (const { start, node, prefix, position } of this.#readers) {
      const missed = this.#model.next(position, prefix);
      if (missed === undefined || node.status().state !== "running") continue;
      this.violations.push(`a reader (${start}) never got ${missed}`);
    }
  }

  #pause({ clock }: Member, msMax: number) {
    const delayMs = this.group.random.range(0, msMax);
    return new Promise<void>((resolve) => clock.setTimer(delayMs, resolve));
  }

  #count(what: string) {
    this.coverage.set(what, (this.coverage.get(what) ?? 0) + 1);
  }

  #work(member: Member) {
    const { id, node, stateMachine: store } = member;
    const { random } = this.group;
    const repeat = async (pauseMs: number, step: () => unknown) => {
      while (!this.#isOver && isCurrent(member, store)) {
        await step();
        await this.#pause(member, pauseMs);
      }
    };
    const write = () =>
      store.update((tx) => {
        for (const job of random.shuffle([...IDS]).slice(0, random.pick([1, 2]))) {
          if (random.chance(0.3)) tx.delete("job", job);
          else tx.put("job", job, random.integer(1e9));
        }
      });
    store.connect(node);
    this.#open(member, "starting");
    store.subscribe(
      () => isCurrent(member, store) && random.chance(0.05) && this.#open(member, "in a listener"),
    );
    void repeat(600, () => this.#open(member, "running"));
    if (id !== MIGRATING_MEMBER) void repeat(100, () => write().catch(this.#ignore));
  }

  #open(member: Member, moment: string) {
    const { node, stateMachine: store } = member;
    const { random } = this.group;
    const way = random.pick(["now", "after", "list", "subscribe"] as const);
    const prefix = way === "subscribe" ? "" : random.pick(["", "a/", "b/1"]);
    const view = store.view();
    const near = Math.max(0, this.#model.lastIndex + 5 - random.integer(40));
    const position = way === "after" ? near : view.index;
    const reader = { start: `${way}, ${moment}`, node, prefix, position };
    const watch = async () => {
      if (way === "list") for (const _ of view.list("job")) await this.#pause(member, 100);
      const after = way === "list" ? view.index : way === "after" ? near : undefined;
      for await (const event of store.watch({ kind: "job", prefix, after })) {
        this.#check(reader, event);
        if (random.chance(0.05)) await this.#pause(member, 1_500);
      }
    };
    this.#count(moment);
    this.#readers.add(reader);
    if (way !== "subscribe") watch().catch(this.#ignore);
    // A listener is called before `apply` returns, and so before the model has the write.
    else store.subscribe((event) => queueMicrotask(() => this.#check(reader, event)));
  }

  #check(reader: Reader, { index, changes, restored }: ObjectEvent) {
    const { start, position, prefix } = reader;
    const seen = changes.map(({ type, object }) =>
      type === "delete" ? { id: object.id } : object,
    );
    const [actual, expected] = [describe(index, seen), this.#model.next(position, prefix)];
    if (restored ? index <= position : actual !== expected) {
      this.violations.push(`a reader (${start}) at ${position} got ${actual}, not ${expected}`);
    }
    this.#count(restored ? "restored" : "event");
    reader.position = index;
  }

  readonly #ignore = (error: unknown) => {
    const isOutage = isStoreError(error) && ["unavailable", "unknown-outcome"].includes(error.code);
    if (!isOutage) this.violations.push(String(error));
  };
}

/** Runs one seed. Each reader gets exactly the writes after its start, or `restored`. */
export async function runWatchSeed(seed: number) {
  const run = new WatchRun();
  await using group = await createTestCluster({
    seed,
    snapshots: { intervalEntries: 40, trailingEntries: 5 },
    stateMachine: (id) => run.createStore(id),
  });
  run.group = group;
  await run.run();
  const facts = { coverage: run.coverage, trace: [...group.trace()] };
  const [violation] = run.violations;
  return violation === undefined
    ? ({ ok: true, events: facts.trace.length, facts } as const)
    : ({ ok: false, violation, facts } as const);
}
