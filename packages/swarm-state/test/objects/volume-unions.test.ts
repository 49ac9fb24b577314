// The stored form of operations and blocks is that of earlier releases.
import { expect, test } from "vitest";
import type { Volume } from "../../src/index.ts";
import { blockOf, createMove, operationOf, withBlock } from "../../src/internal.ts";
import { volumeSchema } from "../../src/schema.ts";

const [a, b, id, storeId] = ["a", "b", "m", "s"].map((letter) => letter.repeat(25)) as [
  string,
  string,
  string,
  string,
];
const meta = { kind: "volume", id, version: 1, createdAtMs: 0, updatedAtMs: 0 } as const;
const volume: Volume = { ...meta, name: "data", nodeId: a, sinceMs: 0, isCreated: true };
const start = { id, toNodeId: b, replaces: false };
const upload = { nodeId: b, name: `waggle-import-${id}` };
const point = { storeId, id: "1" };
const origin = { stackId: id, revision: 2, isDeployed: true };

test.each([
  [{ type: "move", fromNodeId: a }, { source: { nodeId: a, name: "data" } }],
  [{ type: "no-copy" }, {}],
  [{ type: "import" }, { source: upload }],
  [
    { type: "restore", source: upload },
    { source: upload, restore: {} },
  ],
  [
    { type: "restore", source: { nodeId: a, name: "data" }, point, atMs: 5, stack: "shop", origin },
    { source: { nodeId: a, name: "data" }, restore: { point, atMs: 5, stack: "shop" }, origin },
  ],
  [
    { type: "failover", storeId, atMs: 5, isCopied: true, fencedAtMs: 9, origin },
    { source: { nodeId: b, name: "data" }, failover: { storeId, atMs: 5, fencedAtMs: 9 }, origin },
  ],
  [{ type: "failover", storeId, atMs: 5, isCopied: false }, { failover: { storeId, atMs: 5 } }],
] as const)("the operation %j", (operation, fields) => {
  const move = { ...start, attempt: 0, phase: "checking", copiedBytes: 0, ...fields } as const;
  expect(createMove("data", start, operation)).toEqual(move);
  expect(operationOf({ ...volume, move })).toEqual(operation);
  expect(() => volumeSchema.check({ ...volume, move }, "")).not.toThrow();
});

test.each([
  [undefined, {}],
  [{ type: "overwritten", moveId: id }, { partialImportId: id }],
  [
    { type: "interrupted", moveId: id, newerNodeId: b },
    { partialImportId: id, newerNodeId: b },
  ],
  [{ type: "awaits-backup", atMs: 1234 }, { partialImportId: "backup0000000000000001234" }],
  [{ type: "awaits-survey", atMs: 0 }, { partialImportId: "survey0000000000000000000" }],
] as const)("the block %j replaces any other", (block, fields) => {
  const survey = { copies: [], silentNodeIds: [a] };
  const blocked = { ...volume, partialImportId: storeId, newerNodeId: a, survey };
  expect(withBlock(blocked, block)).toEqual({ ...volume, ...fields });
  expect(blockOf({ ...volume, ...fields })).toEqual(block);
  expect(() => volumeSchema.check({ ...volume, ...fields }, "")).not.toThrow();
});
