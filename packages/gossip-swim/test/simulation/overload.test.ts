import { expect, test } from "vitest";
import { createCluster } from "./cluster.ts";

const names = Array.from({ length: 20 }, (_, at) => `member-number-${at}`);

/**
 * Half of the members join while the starved ones share a CPU. Each has `share` of a core; when
 * idle it needs 0.16 %.
 */
function joinWhileStarved(starved: readonly string[], share: number) {
  const declaredDead = new Set<string>();
  const cluster = createCluster({
    ...{ seed: 1, linesMax: 1, config: { suspicionScaleMin: 2, restingProbeRounds: 5 } },
    onEvent: (_, event) => event.type === "failed" && declaredDead.add(event.member.name),
  });
  const pass = (ms: number) => cluster.scheduler.runUntil(cluster.scheduler.now() + ms);
  for (const name of names) cluster.start(name);
  for (const name of names.slice(1, 10)) cluster.join(name, names.slice(0, 1));
  pass(10_000);
  const cpu = cluster.starve(starved, starved.length * share);
  for (const name of names.slice(10)) {
    cluster.join(name, names.slice(0, 1));
    pass(1_500);
  }
  pass(30_000);
  const { usedMs } = cpu;
  pass(20_000);
  const load = (cpu.usedMs - usedMs) / 20_000 / cpu.cores;
  const untilAllHold = (name: string, state: string, withinMs: number): boolean =>
    cluster.runUntilTrue(
      () => names.every((at) => !cluster.isUp(at) || cluster.stateAt(at, name) === state),
      withinMs,
    );
  return { cluster, cpu, pass, declaredDead, load, untilAllHold };
}

test.each([
  ["all members", names, 0.004],
  ["one member", names.slice(2, 3), 0.007],
  ["four members", names.slice(2, 6), 0.006],
])("news that overloads %s ends, and none is declared dead", (_, starved, share) => {
  const { declaredDead, load, untilAllHold } = joinWhileStarved(starved, share);
  expect(declaredDead).toEqual(new Set());
  expect(load).toBeLessThan(0.7);
  for (const name of names) expect(untilAllHold(name, "alive", 60_000)).toBe(true);
});

test("a crash is found during a shortage, and as quickly as ever after it", () => {
  const { cluster, cpu, pass, declaredDead, untilAllHold } = joinWhileStarved(names, 0.004);
  const [first = "", second = ""] = names.slice(-2);
  cluster.crash(first);
  expect(untilAllHold(first, "dead", 60_000)).toBe(true);
  cpu.cores = 20;
  pass(60_000);
  expect(
    cluster
      .core(second)
      .members()
      .filter(({ name, isSlow }) => isSlow && name !== first),
  ).toEqual([]);
  cluster.crash(second);
  expect(untilAllHold(second, "dead", 6_500)).toBe(true);
  expect([...declaredDead]).toEqual([first, second]);
});
