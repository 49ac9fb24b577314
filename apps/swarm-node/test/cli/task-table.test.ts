import type { Client } from "@waggle/client";
import { expect, test, vi } from "vitest";
import { printTasks } from "../../src/cli/commands/task-table.ts";

test("a table of tasks reads only their services and nodes", async () => {
  const task = {
    ...{ ID: "t1", ServiceID: "s1", NodeID: "n1", DesiredState: "running" },
    Spec: { ContainerSpec: { Image: "nginx" } },
    Status: { State: "running", Timestamp: "2027-01-15T08:00:00Z" },
  };
  const listOf = (objects: readonly object[]) => ({ list: vi.fn(() => Promise.resolve(objects)) });
  const client = { tasks: listOf([task, task]), services: listOf([]), nodes: listOf([]) };
  const io = { out: vi.fn(), err: vi.fn(), env: {}, signal: new AbortController().signal };
  await printTasks(client as unknown as Client, {}, { format: "table" }, io);
  expect(client.services.list).toHaveBeenCalledExactlyOnceWith({ filters: { id: ["s1"] } });
  expect(client.nodes.list).toHaveBeenCalledExactlyOnceWith({ filters: { id: ["n1"] } });
});
