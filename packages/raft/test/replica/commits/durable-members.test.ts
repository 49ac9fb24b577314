import type { StorageAppend } from "@waggle/raft-core";
import { bootstrapState, createRaftCore, nodeId } from "@waggle/raft-core";
import { expect, it } from "vitest";
import { DurableMembers } from "../../../src/replica/commits/durable-members.ts";

it("the members are durable once the last requested write is complete", () => {
  const id = nodeId(1);
  const initial = bootstrapState([id]);
  const core = createRaftCore({ id, initial, random: () => 0 });
  const writes: StorageAppend[] = [];
  const write = (request: StorageAppend, sync: boolean) => {
    expect(sync).toBe(true);
    writes.push(request);
  };
  const members = new DurableMembers({ core, writer: { write } });
  expect(members.areDurable).toBe(true);
  members.changed();
  members.changed();
  expect(writes.map(({ hardState }) => hardState)).toEqual([initial.hardState, initial.hardState]);
  expect([members.written(writes[0]!), members.areDurable]).toEqual([false, false]);
  expect([members.written(writes[1]!), members.areDurable]).toEqual([true, true]);
});
