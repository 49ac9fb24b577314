import { expect, it } from "vitest";
import type { SwarmSnapshot } from "../../src/demo/snapshot.ts";
import { Timeline } from "../../src/demo/timeline.ts";
import { node, snapshot, task } from "./snapshots.ts";

const named = (ID: string) => ({ ID, Hostname: `host-${ID}` });
const death = (StartedAt: number, EndedAt: number): SwarmSnapshot["suspicions"][number] => ({
  Node: named("a"),
  SuspectedBy: named("b"),
  ConfirmedBy: [],
  Reason: "no-answer",
  Why: "",
  StartedAt,
  EndedAt,
  Outcome: "failed",
  DeclaredBy: named("b"),
});

function setup() {
  const lines: string[] = [];
  return { lines, timeline: new Timeline((line) => lines.push(line), 0) };
}

it("prints each event once, in the order of the times that the nodes recorded", () => {
  const { lines, timeline } = setup();
  timeline.logChanges(snapshot([node("a"), node("b")], [task("1")]));
  timeline.logExit("host-a", 10_000);
  const after = snapshot(
    [node("a", { state: "down", updatedAtMs: 13_000 }), node("b")],
    [task("2", { name: "web.1", node: "host-b", updatedAtMs: 13_500 })],
    {
      terms: [{ Term: 3, Leader: "b", At: 10_900 }],
      suspicions: [death(10_200, 12_000)],
      readAtMs: 14_000,
    },
  );
  timeline.logChanges(after);
  timeline.logChanges(after);
  timeline.logChanges({ ...after, observer: "host-c", suspicions: [death(10_300, 12_100)] });
  expect(lines).toEqual([
    "[ 10.0 s] process: host-a exited",
    "[ 10.2 s] gossip: host-b suspects host-a (+0.2 s)",
    "[ 10.9 s] raft: host-b won the election for term 3 (+0.9 s)",
    "[ 12.0 s] gossip: host-b declared host-a dead (+2.0 s)",
    "[ 13.0 s] leader: marked host-a as down (+3.0 s)",
    "[ 13.5 s] task: web.1 moved from host-a to host-b (+3.5 s)",
  ]);
});

it("does not report a move for a slot that was scaled down and up again", () => {
  const { lines, timeline } = setup();
  for (const tasks of [[task("1")], [], [task("2", { name: "web.1", node: "host-b" })]]) {
    timeline.logChanges(snapshot([], tasks));
  }
  expect(lines).toEqual([]);
});
