import { createMemoryStore } from "@waggle/raft-storage/memory";
import { expect, it } from "vitest";
import { createRaftNode, nodeId, systemClock } from "../../../src/index.ts";
import { APPLY_BATCH_ENTRIES_MAX, APPLY_SLICE_MS } from "../../../src/limits.ts";
import { Register, text } from "../../register.ts";

it.each([
  ["many", APPLY_BATCH_ENTRIES_MAX],
  ["costly", 1],
])("the event loop gets turns while %s entries are applied", async (sort, batchLength) => {
  let nowMs = 0;
  const order: (number | "turn")[] = [];
  const stateMachine = Object.assign(new Register(), { isCostlyEntry: () => sort === "costly" });
  const apply = stateMachine.apply.bind(stateMachine);
  stateMachine.apply = (entries) => {
    nowMs += APPLY_SLICE_MS;
    order.push(entries.length);
    setImmediate(() => order.push("turn"));
    return apply(entries);
  };
  await using node = await createRaftNode({
    id: nodeId(1),
    core: { bootstrap: { voters: [nodeId(1)] }, tickMs: 1 },
    storage: createMemoryStore(),
    transport: { dial: () => Promise.reject(new Error("alone")) },
    clock: { ...systemClock, now: () => nowMs },
    stateMachine,
  });
  const lines = Array.from({ length: batchLength + 1 }, (_, at) => String(at));
  await Promise.all(lines.map((line) => node.submit(text(line))));
  expect(order.slice(0, 3)).toEqual([batchLength, "turn", 1]);
  expect(stateMachine.lines).toEqual(lines);
});
