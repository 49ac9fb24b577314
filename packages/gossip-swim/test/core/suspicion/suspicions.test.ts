import { expect, test } from "vitest";
import type { SwimConfig } from "../../../src/index.ts";
import { ack, alive, answerPings, pingsTo, says, sent, setup, told } from "../one-core.ts";

const suspect = (name: string, from: string) =>
  ({ type: "suspect", name, incarnation: 1, from }) as const;

/** Milliseconds until c is dead, accused by these; all pings but those of c are answered. */
function timeToDeath(accusers: readonly string[], config: Partial<SwimConfig> = {}): number {
  const node = setup({ suspicionConfirmations: 2, suspicionFactorMax: 4, ...config });
  node.receive("b", ...["b", "c", "d", "e"].map((name) => alive(name)));
  for (const from of accusers) answerPings(node, node.receive("b", suspect("c", from)), ["c"]);
  let passed = 0;
  for (; node.core.member("c")!.state === "suspect"; passed += 50) {
    answerPings(node, node.pass(50), ["c"]);
  }
  return passed;
}

test("independent accusers shorten the suspicion; repeated and anonymous ones do not", () => {
  const config = { confirmAtOnce: false, lastPing: false, probeIntervalMs: 1e6 };
  const scaled = { ...config, suspicionMultiplier: 0.0015 };
  const alone = timeToDeath(["b"], scaled);
  expect(alone).toBe(12_000);
  expect(timeToDeath(["b", "b", "", ""], scaled)).toBe(alone);
  expect(timeToDeath(["b", "d"], scaled)).toBeLessThan(7000);
  expect(timeToDeath(["b", "d", "e"], scaled)).toBe(3000);
});

test("members that are dead or left do not extend the time of a suspicion", () => {
  const timeAmong = (gone: readonly string[]): number => {
    const node = setup({ confirmAtOnce: false, lastPing: false });
    node.receive("b", ...["b", "c", ...gone].map((name) => alive(name)));
    for (const from of gone) node.receive("b", { type: "dead", name: from, incarnation: 1, from });
    node.receive("b", suspect("c", "b"));
    let passedMs = 0;
    for (; node.core.member("c")!.state === "suspect"; passedMs += 50) {
      answerPings(node, node.pass(50), ["c"]);
    }
    return passedMs;
  };
  expect(timeAmong(["d", "e"])).toBe(timeAmong([]));
});

test("a node that learns of a suspicion probes the member, so that the minimum timeout is reached", () => {
  expect(timeToDeath(["b", "d"])).toBeLessThanOrEqual(3550);
});

test("a confirmation goes to the accuser, and to others only as in memberlist", () => {
  const toldBy = (gossipConfirmations: boolean): readonly string[] => {
    const node = setup({ gossipConfirmations, confirmAtOnce: false });
    node.receive("b", ...["b", "c", "d", "e"].map((name) => alive(name)));
    node.receive("b", suspect("c", "b"));
    node.run((core, now) => core.probeNow("c", now));
    const told = new Set<string>();
    for (let passedMs = 0; passedMs < 2000; passedMs += 50) {
      const effects = node.pass(50);
      answerPings(node, effects, ["c"]);
      for (const line of sent(effects)) if (line.endsWith("suspect c 1 by a")) told.add(line[0]!);
    }
    return [...told].sort();
  };
  expect(toldBy(false)).toEqual(["b"]);
  expect(toldBy(true)).toEqual(["b", "c", "d", "e"]);
});

test("a suspect gets a last ping; when it answers it is not declared dead", () => {
  const node = setup({ suspicionConfirmations: 0 });
  node.receive("b", alive("b"), alive("c"), alive("d"));
  node.run((core, now) => core.suspectNow("c", now));
  let last: number | undefined;
  for (let passedMs = 0; passedMs < 2600; passedMs += 100) {
    const effects = node.pass(100);
    answerPings(node, effects, ["c"]);
    last = pingsTo("c", effects).at(-1) ?? last;
  }
  node.receive("c", ack(last!));
  answerPings(node, node.pass(900), ["c"]);
  expect(node.core.member("c")!.state).toBe("suspect");
  answerPings(node, node.pass(3000), ["c"]);
  expect(node.core.member("c")!.state).toBe("dead");
});

test("an ack clears a suspect even if it arrives after its probe has ended", () => {
  // Among so many, none but the probes made here are of the suspect.
  const known = Array.from({ length: 40 }, (_, n) => says(`m${n}`));
  const node = setup({ confirmAtOnce: false, suspicionConfirmations: 0 }, { known });
  const pass = (forMs: number): void => {
    for (let passedMs = 0; passedMs < forMs; passedMs += 50) {
      answerPings(node, node.pass(50), ["m0"]);
    }
  };
  node.receive("m1", suspect("m0", "m1"));
  pass(2600);
  const [sequence] = pingsTo(
    "m0",
    node.run((core, now) => core.probeNow("m0", now)),
  );
  // The last ping is at 3500, the verdict at 3600, and at 4000 it would be declared dead.
  pass(1100);
  node.receive("m0", ack(sequence!));
  pass(500);
  expect(node.core.member("m0")!.state).toBe("suspect");
});

test("a member whose process is gone can be suspected at once, and may refute", () => {
  const node = setup();
  node.receive("b", alive("b"), alive("c"));
  const effects = node.run((core, now) => expect(core.suspectNow("c", now)).toBe(true));
  expect(told(effects)).toEqual(["suspect"]);
  expect(effects.find(({ type }) => type === "notify")).toMatchObject({
    event: { by: "a", reason: "reported" },
  });
  expect(sent(node.pass(200))).toContain("b < suspect c 1 by a");
  expect(node.core.suspectNow("c", node.now())).toBe(false);
  node.receive("c", alive("c", 2));
  expect(node.core.member("c")!.state).toBe("alive");
});

test("with many suspects, each one that answers its last ping stays alive", () => {
  const node = setup();
  const names = Array.from({ length: 150 }, (_, n) => `m${n}`);
  node.receive("x", ...names.map((name) => alive(name)));
  for (const name of names) {
    node.receive("x", suspect(name, "x"), suspect(name, "y"), suspect(name, "z"));
  }
  const told: string[] = [];
  for (let passedMs = 0; passedMs < 20_000; passedMs += 100) {
    const effects = node.pass(100);
    answerPings(node, effects);
    for (const effect of effects) {
      if (effect.type === "notify" && effect.event.type === "failed") {
        told.push(effect.event.member.name);
      }
    }
  }
  expect(told).toEqual([]);
});
