import { createMemoryStore } from "@waggle/raft-storage/memory";
import { expect, it } from "vitest";
import { createRaftNode, nodeId, systemClock } from "../../src/index.ts";
import { APPLY_BATCH_ENTRIES_MAX, APPLY_SLICE_MS } from "../../src/limits.ts";
import { Register, text } from "../register.ts";

it("the event loop gets turns while many entries are applied", async () => {
  let nowMs = 0;
  const order: (number | "turn")[] = [];
  const stateMachine = new Register();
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
  const lines = Array.from({ length: APPLY_BATCH_ENTRIES_MAX + 1 }, (_, at) => String(at));
  await Promise.all(lines.map((line) => node.submit(text(line))));
  expect(order.slice(0, 3)).toEqual([APPLY_BATCH_ENTRIES_MAX, "turn", 1]);
  expect(stateMachine.lines).toEqual(lines);
});
