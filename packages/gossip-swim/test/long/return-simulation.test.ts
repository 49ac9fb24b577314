import { expect, test } from "vitest";
import { type Cluster, type ClusterOptions, createCluster } from "../simulation/cluster.ts";

const names = ["a", "b", "c", "d", "e", "f"];
const seeds = Array.from({ length: 25 }, (_, n) => n + 1);

const allHold = (cluster: Cluster, about: string, state: string | undefined, at = names) =>
  at.every((name) => name === about || cluster.stateAt(name, about) === state);

/** Six members that know each other, on a network that loses some packets. */
function startSix(options: ClusterOptions): Cluster {
  const cluster = createCluster({ faults: { loss: 0.02 }, ...options });
  for (const name of names) cluster.start(name);
  for (const name of names) if (name !== "a") cluster.join(name, ["a"]);
  const isWhole = () => names.every((name) => allHold(cluster, name, "alive"));
  expect(cluster.runUntilTrue(isWhole, 10_000)).toBe(true);
  return cluster;
}

test.each([
  ["hold each other for dead", "dead", {}],
  ["have forgotten each other", undefined, { deadRetentionMs: 60_000 }],
] as const)("two halves that %s merge once the network heals", (_, state, config) => {
  const halves = [names.slice(0, 3), names.slice(3)] as const;
  for (const seed of seeds) {
    const cluster = startSix({ seed, config });
    cluster.partition(...halves);
    const isApart = () =>
      halves[0].every((name) => allHold(cluster, name, state, halves[1])) &&
      halves[1].every((name) => allHold(cluster, name, state, halves[0]));
    expect(cluster.runUntilTrue(isApart, 120_000), `seed ${seed}`).toBe(true);
    // Nobody tells the dead of their death any more.
    cluster.scheduler.runUntil(cluster.scheduler.now() + 40_000);
    cluster.heal();
    const isWhole = () => names.every((name) => allHold(cluster, name, "alive"));
    expect(cluster.runUntilTrue(isWhole, 60_000), `seed ${seed}`).toBe(true);
  }
});

test.each([
  ["before anybody noticed", "alive"],
  ["after it was declared dead", "dead"],
])("a member that restarts under a lower incarnation gets back in, %s", (_, state) => {
  for (const seed of seeds) {
    const cluster = startSix({ seed });
    for (let n = 1; n <= 5; n += 1) cluster.updateMeta("c", Uint8Array.of(n));
    const isKnown = () => names.every((at) => cluster.core(at).member("c")?.incarnation === 6);
    expect(cluster.runUntilTrue(isKnown, 10_000), `seed ${seed}`).toBe(true);
    cluster.crash("c");
    const others = names.filter((name) => name !== "c");
    expect(cluster.runUntilTrue(() => allHold(cluster, "c", state, others), 20_000)).toBe(true);
    cluster.start("c", Uint8Array.of(9));
    expect(cluster.core("c").member("c")!.incarnation).toBe(1);
    cluster.join("c", ["b"]);
    const isBack = () =>
      allHold(cluster, "c", "alive") &&
      names.every((at) => cluster.core(at).member("c")!.meta[0] === 9);
    expect(cluster.runUntilTrue(isBack, 10_000), `seed ${seed}`).toBe(true);
  }
});

test("the name of a dead member is reclaimed from another address, everywhere", () => {
  for (const seed of seeds) {
    const cluster = startSix({ seed });
    cluster.updateMeta("c", Uint8Array.of(1));
    cluster.crash("c");
    const others = names.filter((name) => name !== "c");
    expect(cluster.runUntilTrue(() => allHold(cluster, "c", "dead", others), 20_000)).toBe(true);
    cluster.start("new-c", undefined, "c");
    cluster.join("new-c", ["b"]);
    const { address } = cluster.core("new-c");
    const isTaken = () =>
      others.every((at) => {
        const held = cluster.core(at).member("c");
        return held?.state === "alive" && held.address.host === address.host;
      });
    expect(cluster.runUntilTrue(isTaken, 10_000), `seed ${seed}`).toBe(true);
    // And stays so.
    cluster.scheduler.runUntil(cluster.scheduler.now() + 30_000);
    expect(isTaken(), `seed ${seed}`).toBe(true);
  }
});
