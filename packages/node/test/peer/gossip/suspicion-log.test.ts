import type { Member, MemberEvent } from "@waggle/gossip-swim";
import { expect, test } from "vitest";
import { recordSuspicions } from "../../../src/peer/gossip/suspicion-log.ts";
import { SUSPICIONS_MAX } from "../../../src/peer/limits.ts";

function setup() {
  const listeners: ((event: MemberEvent) => void)[] = [];
  const world = { nowMs: 100, accusers: [] as string[] };
  const log = recordSuspicions(
    {
      subscribe: (listener) => {
        listeners.push(listener);
        return () => undefined;
      },
      explain: () => ({ ...world, startedMs: 0, endedMs: undefined, outcome: { type: "open" } }),
    },
    () => world.nowMs,
  );
  const emit = (event: MemberEvent): void => {
    for (const listener of listeners) listener(event);
  };
  return { log, world, emit };
}

const member = (name: string): Member => ({ name }) as Member;

test("a suspicion gets its confirmations while it is open, and keeps them when it ends", () => {
  const { log, world, emit } = setup();
  emit({ type: "suspect", member: member("c"), by: "a", reason: "no-answer" });
  world.accusers = ["a", "b"];
  const open = { suspectedBy: "a", confirmedBy: ["b"], reason: "no-answer", startedAtMs: 100 };
  expect(log.suspicionOf("c")).toMatchObject({ ...open, outcome: "open" });
  world.nowMs = 300;
  emit({ type: "failed", member: member("c"), by: "b" });
  world.accusers = ["d"];
  emit({ type: "suspect", member: member("c"), by: "d", reason: "accused" });
  emit({ type: "refuted", member: member("c"), suspectedMs: 0 });
  expect(log.suspicions(5)).toMatchObject([
    { suspectedBy: "d", confirmedBy: [], outcome: "refuted", declaredBy: "" },
    { ...open, outcome: "failed", declaredBy: "b", endedAtMs: 300 },
  ]);
});

test("a death without a suspicion is recorded, a graceful leave is not", () => {
  const { log, emit } = setup();
  emit({ type: "failed", member: member("c"), by: "b" });
  emit({ type: "leave", member: member("d") });
  expect(log.suspicions(5)).toMatchObject([{ nodeId: "c", declaredBy: "b", outcome: "failed" }]);
});

test("the oldest suspicions are forgotten", () => {
  const { log, emit } = setup();
  for (let at = 0; at <= SUSPICIONS_MAX; at++) {
    emit({ type: "failed", member: member(`n${at}`), by: "b" });
  }
  expect(log.suspicionOf("n0")).toBeUndefined();
  expect(log.suspicions(Infinity)).toHaveLength(SUSPICIONS_MAX);
});
