import { expect, test } from "vitest";
import { type ClusterOptions, createCluster } from "./cluster.ts";

const names = Array.from({ length: 60 }, (_, at) => `member-number-${at}`);
const distributors = names.slice(0, 3);
const victims = names.slice(-6);
const config = { suspicionScaleMin: 2, restingProbeRounds: 5, localSuspicions: true };

function startCluster(options: Partial<ClusterOptions> = {}) {
  const events: { at: string; type: string; name: string }[] = [];
  const cluster = createCluster({
    ...{ seed: 1, linesMax: 1, distributors, ...options },
    config: { ...config, compressFromBytes: Infinity, ...options.config },
    onEvent: (at, event) =>
      "member" in event && events.push({ at, type: event.type, name: event.member.name }),
  });
  /** Returns the bytes that each member has sent meanwhile, on average. */
  const pass = (ms: number): number => {
    const before = cluster.bytesSent();
    cluster.scheduler.runUntil(cluster.scheduler.now() + ms);
    return (cluster.bytesSent() - before) / names.length;
  };
  const allHold = (some: readonly string[], state: string): boolean =>
    names
      .filter(cluster.isUp)
      .every((at) => some.every((name) => cluster.stateAt(at, name) === state));
  for (const name of names) {
    cluster.start(name);
    cluster.join(name, names.slice(0, 1));
    pass(50);
  }
  pass(20_000);
  expect(allHold(names, "alive")).toBe(true);
  const eventsOf = (wanted: string) => events.filter(({ type }) => type === wanted);
  return { cluster, pass, allHold, eventsOf };
}

test("deaths cost less than a third of what flooding costs, and few members suspect each", () => {
  const lose = (options: Partial<ClusterOptions>) => {
    const { cluster, pass, allHold, eventsOf } = startCluster(options);
    const atRest = pass(8_000);
    for (const name of victims) cluster.crash(name);
    const bytes = pass(8_000) - atRest;
    expect(allHold(victims, "dead")).toBe(true);
    return { bytes, suspicions: eventsOf("suspect").length };
  };
  const batched = lose({});
  const flooded = lose({ distributors: [], config: { localSuspicions: false } });
  expect(batched.bytes).toBeLessThan(flooded.bytes / 3);
  expect(batched.suspicions).toBeLessThan(10 * victims.length);
});

test.each([
  ["the distributor dies too", distributors.slice(0, 1), 0],
  ["all distributors die too", distributors, 0],
  ["a tenth of the packets is lost", [], 0.1],
])("all learn of deaths if %s", (_, others, loss) => {
  const { cluster, pass, allHold, eventsOf } = startCluster({ faults: { loss } });
  const dead = [...victims, ...others];
  for (const name of dead) cluster.crash(name);
  pass(15_000);
  expect(allHold(dead, "dead")).toBe(true);
  expect(eventsOf("failed").filter(({ name }) => !dead.includes(name))).toEqual([]);
});

test("a member refutes a local suspicion, and returns from a verdict", () => {
  const { cluster, pass, allHold, eventsOf } = startCluster();
  const name = victims[0]!;
  cluster.pause(name, 3_000);
  pass(10_000);
  expect(eventsOf("refuted").length).toBeGreaterThan(0);
  expect(eventsOf("failed")).toEqual([]);
  cluster.pause(name, 10_000);
  pass(9_999);
  expect(cluster.stateAt(names[10]!, name)).toBe("dead");
  pass(2_000);
  expect(allHold(names, "alive")).toBe(true);
});

test("a slow member gets more time from its acks, without news for all", () => {
  const { cluster, pass, eventsOf } = startCluster({ config: { restingProbeRounds: 64 } });
  const name = victims[0]!;
  for (const pauseMs of [...Array<number>(20).fill(900), 1_800, 1_800]) {
    cluster.pause(name, pauseMs);
    pass(pauseMs + 10);
  }
  expect(cluster.core(name).counts().slowdown).toBeGreaterThan(1);
  expect(cluster.core(name).member(name)?.incarnation).toBe(1);
  expect(eventsOf("suspect")).toEqual([]);
});

test("the halves of a partition find each other again", () => {
  const { cluster, pass, allHold } = startCluster();
  cluster.partition(names.slice(0, 30), names.slice(30));
  pass(60_000);
  for (const at of names) expect(cluster.core(at).counts().members.dead).toBe(30);
  cluster.heal();
  pass(30_000);
  expect(allHold(names, "alive")).toBe(true);
});

test("a cluster above `rareProbesFrom` sends half as much at rest", () => {
  const rare = startCluster({ config: { rareProbesFrom: 50 } }).pass(20_000);
  expect(rare / startCluster().pass(20_000)).toBeCloseTo(0.5, 1);
});

test("joins share fewer batches as the cluster grows beyond `rareProbesFrom`", () => {
  const batchesWith = (rareProbesFrom: number): number => {
    const { cluster, pass } = startCluster({ config: { rareProbesFrom, joinGossipRounds: 8 } });
    const sizes = new Set<number>();
    const known = (): number => cluster.core(victims[0]!).counts().members.alive;
    for (let at = 0; at < 30; at += 1) {
      cluster.start(`newcomer-${at}`);
      cluster.join(`newcomer-${at}`, distributors);
      pass(500);
      sizes.add(known());
    }
    pass(6_000);
    expect(known()).toBe(names.length + 30);
    return sizes.size;
  };
  expect(batchesWith(3)).toBeLessThan(0.7 * batchesWith(50));
});

test("above `patientProbesFrom`, a pause of 3 s causes no suspicion, and a crash is still found", () => {
  const { cluster, pass, allHold, eventsOf } = startCluster({ config: { patientProbesFrom: 15 } });
  cluster.pause(victims[0]!, 3_000);
  pass(10_000);
  expect(eventsOf("suspect")).toEqual([]);
  for (const name of victims) cluster.crash(name);
  pass(15_000);
  expect(allHold(victims, "dead")).toBe(true);
});

test("a suspect learns of a local suspicion that was lost in a short partition", () => {
  const { cluster, pass, allHold, eventsOf } = startCluster();
  const accuser = names.at(-1)!;
  cluster.partition([accuser], names.slice(0, -1));
  const suspicions = () => eventsOf("suspect").filter(({ at }) => at === accuser);
  // The accuser probes its successor in each round anyway, but not the others.
  while (suspicions().length < 3) pass(100);
  cluster.heal();
  pass(4_000);
  expect(allHold(names, "alive")).toBe(true);
});
