// The store on real Raft nodes, with simulated disks and a simulated network.
import { expect, test } from "vitest";
import { isStoreError, type ObjectTransaction } from "../../src/object-store/index.ts";
import { startGroup, type Store } from "../object-store/group.ts";
import type { kinds } from "../object-store/stores.ts";

type Tx = ObjectTransaction<typeof kinds>;

/** Returns the number before. */
function increment(tx: Tx): number {
  const before = tx.get("counter", "n")?.value ?? 0;
  tx.put("counter", "n", before + 1);
  return before;
}

test.each([
  ["reads the same object", increment],
  ["lists the kind", (tx: Tx) => tx.put("counter", "all", tx.count("counter"))],
])("a busy leader gives way to a follower that %s", async (_name, write: (tx: Tx) => unknown) => {
  const cluster = await startGroup(1);
  const leader = cluster.leader!;
  let isBusy = true;
  const load = Array.from({ length: 4 }, async () => {
    while (isBusy) await leader.stateMachine.update(increment);
  });
  const followers = cluster.members.filter((member) => member !== leader);
  for (let round = 0; round < 10; round++) {
    const updates = followers.map(({ stateMachine }) =>
      stateMachine.update(write, { timeoutMs: 300 }),
    );
    await expect(cluster.settle(Promise.all(updates))).resolves.toHaveLength(2);
  }
  isBusy = false;
  await cluster.settle(Promise.all(load));
  await cluster[Symbol.asyncDispose]();
});

const firstSeed = Number(process.env["TEST_SEED"] ?? 1);

test.each([0, 1, 2, 3].map((n) => firstSeed + n))(
  "transactions are serializable under power cuts and partitions, seed %i",
  async (seed) => {
    const cluster = await startGroup(seed);
    const events = new Set<string>();
    cluster.subscribe((_id, { type }) => events.add(type));
    const anyMember = () => cluster.random.pick(cluster.members);
    const confirmed = new Set<string>();
    const refused = new Set<string>();
    let isRunning = true;

    // Each transaction takes the next number from an index. No number may repeat, and no read may
    // go back.
    const call = async (store: Store, id: string) => {
      const least = confirmed.size;
      const isWrite = cluster.random.chance(0.7);
      const { result } = await store.update(
        (tx) => {
          const number = tx.countBy("user", "team", "all");
          if (isWrite) tx.create("user", id, { email: id, teams: ["all", String(number)] });
          return number;
        },
        { timeoutMs: 700 },
      );
      expect(result).toBeGreaterThanOrEqual(least);
      if (isWrite) confirmed.add(id);
    };
    const clients = Array.from({ length: 5 }, async (_, client) => {
      for (let n = 0; isRunning; n++) {
        const [member, id] = [anyMember(), `${client}.${n}`];
        if (member.isRunning) {
          await call(member.stateMachine, id).catch((error: unknown) => {
            if (!isStoreError(error) || !["unavailable", "unknown-outcome"].includes(error.code)) {
              throw error;
            }
            if (error.code === "unavailable") refused.add(id);
          });
        }
        await cluster.sleep(30);
      }
    });
    for (let fault = 0; fault < 6; fault++) {
      await cluster.advance(600);
      const victim = (fault % 2 === 0 ? cluster.leader : undefined) ?? anyMember();
      if (cluster.random.chance(0.5)) cluster.partition([victim.id]);
      else victim.crash("power");
      await cluster.advance(1_200);
      cluster.network.heal();
      if (!victim.isRunning) {
        await cluster.settle(
          cluster.launch(victim.id).then(({ stateMachine, node }) => stateMachine.connect(node)),
        );
      }
    }
    isRunning = false;
    await cluster.settle(Promise.all(clients));
    await cluster.advance(2_000);

    const views = await cluster.settle(
      Promise.all(cluster.members.map(({ stateMachine }) => stateMachine.read())),
    );
    const [users = [], ...others] = views.map((view) =>
      [...view.list("user")].sort((a, b) => a.version - b.version),
    );
    expect(others).toEqual([users, users]);
    expect(users.map(({ value }) => Number(value.teams[1]))).toEqual([...users.keys()]);
    expect(users.filter(({ id }) => confirmed.has(id))).toHaveLength(confirmed.size);
    expect(users.filter(({ id }) => refused.has(id))).toEqual([]);
    expect(confirmed.size).toBeGreaterThan(50);
    await cluster.advance(3_000);
    const { applied, stateCheck } = anyMember().node.status();
    expect(stateCheck.agreedIndex).toBe(applied);
    expect(events).not.toContain("state-differs");
    cluster.check();
    await cluster[Symbol.asyncDispose]();
  },
);
