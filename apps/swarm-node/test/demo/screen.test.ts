import { describe, expect, it } from "vitest";
import { createScreen } from "../../src/demo/screen.ts";
import type { SwarmSnapshot } from "../../src/demo/snapshot.ts";

type NodeRow = SwarmSnapshot["nodes"][number];
type TaskRow = SwarmSnapshot["tasks"][number];

const node = (id: string, state = "ready"): NodeRow => ({
  id,
  name: `host-${id}`,
  address: "127.0.0.1:1",
  role: "worker",
  state,
  pid: undefined,
});
const task = (id: string, changes: Partial<TaskRow> = {}): TaskRow => ({
  id,
  name: `web.${id}`,
  node: "host-a",
  state: "running",
  pid: 42,
  ...changes,
});
const snapshot = (nodes: NodeRow[], tasks: TaskRow[]): SwarmSnapshot => ({
  nodes,
  tasks,
});

function setup(terminal: boolean) {
  let written = "";
  const screen = createScreen({
    terminal,
    columns: () => 80,
    out: (text) => {
      written += text;
    },
    signal: new AbortController().signal,
  });
  return {
    screen,
    take: () => {
      const text = written;
      written = "";
      return text;
    },
  };
}

describe("the screen without a terminal", () => {
  it("prints one line per node and task, and later only changes", () => {
    const { screen, take } = setup(false);
    screen.show(snapshot([node("a"), node("b")], [task("1")]));
    expect(take().split("\n")).toEqual([
      expect.stringMatching(/^node host-a .*worker: ready$/),
      expect.stringMatching(/^node host-b .*worker: ready$/),
      expect.stringMatching(/^task web\.1 .*on host-a: running$/),
      "",
    ]);
    screen.show(snapshot([node("a"), node("b")], [task("1")]));
    expect(take()).toBe("");
    screen.show(snapshot([node("a"), node("b", "down")], [task("1", { state: "failed" })]));
    expect(take().split("\n")).toEqual([
      expect.stringMatching(/^node host-b .*: down$/),
      expect.stringMatching(/^task web\.1 .*: failed$/),
      "",
    ]);
  });

  it("prints a node or task again if it disappeared and returned", () => {
    const { screen, take } = setup(false);
    screen.show(snapshot([], [task("1")]));
    screen.show(snapshot([], []));
    take();
    screen.show(snapshot([], [task("1")]));
    expect(take()).toMatch(/^task web\.1/);
  });

  it("prints no node for a task without one", () => {
    const { screen, take } = setup(false);
    screen.show(snapshot([], [task("1", { node: "", state: "pending" })]));
    expect(take()).toBe("task web.1 1: pending\n");
  });

  it("prints a problem once, until a manager answers again", () => {
    const { screen, take } = setup(false);
    screen.showProblem("refused");
    screen.showProblem("refused");
    expect(take()).toBe("no manager answers: refused\n");
    screen.show(snapshot([], []));
    screen.showProblem("refused");
    expect(take()).toBe("no manager answers: refused\n");
  });

  it("prints no control characters", () => {
    const { screen, take } = setup(false);
    screen.show(snapshot([node("a")], [task("1")]));
    screen.announce("done");
    screen.showProblem("x");
    expect(take()).not.toContain("\u001b");
  });
});

describe("the screen on a terminal", () => {
  /** Returns how many lines the text moves the cursor up, and how many it writes. */
  const movesOf = (text: string): { up: number; down: number } => ({
    up: Number(new RegExp("^\\u001b\\[(\\d+)A").exec(text)?.[1] ?? 0),
    down: text.split("\n").length - 1,
  });

  it("redraws all lines, whatever their number", () => {
    const { screen, take } = setup(true);
    screen.show(snapshot([node("a"), node("b")], [task("1"), task("2")]));
    let before = movesOf(take());
    expect(before.up).toBe(0);
    const steps = [
      () => screen.announce("All replicas run.\n\nCtrl-C stops everything."),
      () => screen.show(snapshot([node("a")], [])),
      () => screen.showProblem("refused"),
      () => screen.show(snapshot([node("a"), node("b"), node("c")], [task("1")])),
    ];
    for (const step of steps) {
      step();
      const now = movesOf(take());
      expect(now.up).toBe(before.down);
      before = now;
    }
  });

  it("keeps the instructions below the table, and removes a solved problem", () => {
    const { screen, take } = setup(true);
    screen.announce("All replicas run.");
    screen.showProblem("refused");
    expect(take()).toContain("no manager answers: refused");
    screen.show(snapshot([node("a")], [task("1", { pid: undefined })]));
    const text = take();
    expect(text.indexOf("host-a")).toBeLessThan(text.indexOf("All replicas run."));
    expect(text).not.toContain("no manager answers");
    expect(text).not.toContain("undefined");
  });
});
