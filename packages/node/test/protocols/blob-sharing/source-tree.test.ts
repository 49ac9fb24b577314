import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import {
  type Progress,
  SourceTree,
  TreeNode,
} from "../../../src/protocols/blob-sharing/source-tree.ts";

const SIZE = 1_000;

/** The workers between this one and the managers, or a worker with the whole blob. */
function pathOf(node: TreeNode): TreeNode[] {
  const path: TreeNode[] = [];
  for (let at = node.source; typeof at === "object"; at = at.source) {
    if (path.includes(at)) expect.fail(`${at.nodeId} reads from itself`);
    path.push(at);
  }
  return path;
}

test("a thousand readers form three shallow trees", () => {
  const tree = new SourceTree(SIZE);
  const nodes = Array.from({ length: 1_000 }, (_, at) => new TreeNode(`w${at}`));
  for (const node of nodes) {
    tree.report(node, { offset: 0, gain: 0, key: "key", isWaiting: true }, 0);
  }
  expect(nodes.filter(({ source }) => source === "managers")).toHaveLength(3);
  expect(Math.max(...nodes.map((node) => pathOf(node).length))).toBe(8);
});

test("each seed gets one reader before any gets a second", () => {
  const tree = new SourceTree(SIZE);
  const nodes = Array.from({ length: 6 }, (_, at) => new TreeNode(`w${at}`));
  for (const node of nodes) {
    tree.report(node, { offset: 0, gain: 0, key: "key", isWaiting: true }, 0);
  }
  expect(nodes.map(({ readers }) => readers)).toEqual([1, 1, 1, 0, 0, 0]);
});

test("a seed that two readers have blamed leaves the managers to its successor", () => {
  const tree = new SourceTree(SIZE);
  const nodes = Array.from({ length: 5 }, (_, at) => new TreeNode(`w${at}`));
  const progress = { offset: 0, gain: 0, key: "key", isWaiting: true };
  for (const node of nodes) tree.report(node, progress, 0);
  for (const node of nodes.slice(3)) tree.report(node, { ...progress, failedSourceId: "w0" }, 0);
  tree.report(nodes[0]!, { ...progress, offset: 10, gain: 10 }, 0);
  const seeds = nodes.filter(({ source }) => source === "managers");
  expect(seeds.map(({ nodeId }) => nodeId)).toEqual(["w1", "w2", "w4"]);
});

test.each([1, 2])(
  "whatever readers report, none reads from itself, and none serves more than two: seed %i",
  (seed) => {
    const random = createRandom(seed);
    const tree = new SourceTree(SIZE);
    const nodes = Array.from({ length: 40 }, (_, at) => new TreeNode(`w${at % 30}`));
    for (let nowMs = 0; nowMs < 100_000; nowMs += 50) {
      const at = random.integer(nodes.length);
      const node = nodes[at]!;
      const { source } = node;
      if (random.chance(0.05)) {
        tree.leave(node);
        nodes[at] = new TreeNode(node.nodeId);
        continue;
      }
      const failed = typeof source === "object" && random.chance(0.2) ? source : undefined;
      const progress = {
        offset: node.offset + random.pick([0, 0, 1, 30, 100, -10]),
        gain: random.pick([0, 1, 100]),
        key: random.chance(0.9) ? "key" : undefined,
        isWaiting: random.chance(0.8),
        failedSourceId: failed?.nodeId,
      };
      tree.report(node, progress, nowMs);
      expect(pathOf(node)).not.toContain(node);
      if (typeof node.source !== "object") continue;
      expect(node.source.nodeId).not.toBe(node.nodeId);
      expect(nodes.filter((each) => each.source === node.source).length).toBeLessThanOrEqual(2);
    }
  },
);

/** Three seeds, and a reader of the first. */
function startLargeTree() {
  const tree = new SourceTree(1e9);
  const nodes = Array.from({ length: 4 }, (_, at) => new TreeNode(`w${at}`));
  const report = (node: TreeNode, nowMs: number, progress: Partial<Progress> = {}): void =>
    tree.report(node, { offset: 0, gain: 0, key: "key", isWaiting: true, ...progress }, nowMs);
  for (const node of nodes) report(node, 0);
  return { report, seeds: nodes.slice(0, 3), reader: nodes[3]! };
}

test("a reader stays while its source receives the piece that it waits for", () => {
  const { report, seeds, reader } = startLargeTree();
  const advance = (nowMs: number, gain: number): void => {
    for (const seed of seeds) report(seed, nowMs, { gain: seed === seeds[0] ? gain : 1 });
    report(reader, nowMs);
  };
  for (let nowMs = 2_000; nowMs <= 20_000; nowMs += 2_000) advance(nowMs, 16_000);
  expect([reader.source, reader.laggingReports]).toEqual([seeds[0], 0]);
  advance(28_000, 0);
  expect(reader.source).not.toBe(seeds[0]);
});

test.each([
  { best: 60e6, downloads: 1, moves: true },
  { best: 60e6, downloads: 3, moves: false },
  { best: 240_000, downloads: 1, moves: false },
])("a reader with a sixth of the best rate: %o", ({ best, downloads, moves }) => {
  const { report, seeds, reader } = startLargeTree();
  for (const seed of seeds) report(seed, 2_000, { offset: 1e8, gain: best });
  report(reader, 2_000, { gain: best / 6, downloads });
  expect(reader.source !== seeds[0]).toBe(moves);
});
