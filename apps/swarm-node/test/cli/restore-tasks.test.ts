import type { PinnedVolumeJson, ServiceJson } from "@waggle/client";
import { expect, test, vi } from "vitest";
import { untilRestoredServicesRun } from "../../src/cli/commands/restore-tasks.ts";

function finish(State: "missing" | "restored", availability: "active" | "pause", Replicas = 1) {
  const volume: PinnedVolumeJson = {
    Name: "rows",
    Node: { ID: "a", Hostname: "a", State: availability },
    Services: ["db"],
    FormerNodes: [],
    Copies: [],
    Waiting: [{ Service: "db", State: "pending" }],
  };
  const service = { Spec: { Name: "db", Mode: { Replicated: { Replicas } } } } as ServiceJson;
  const client = {
    volumes: { list: () => Promise.resolve([volume]) },
    services: { list: () => Promise.resolve([service]) },
  };
  const restored = { Volumes: [{ Name: "rows", State, Detail: "" }] };
  const io = { err: vi.fn(), signal: new AbortController().signal };
  return untilRestoredServicesRun(client, restored, { availability }, io);
}

test("a restore fails if a service lacks its data", async () => {
  await expect(finish("missing", "active")).rejects.toThrow("the data of rows are missing");
});

test.each(["missing", "restored"] as const)(
  "a paused node needs no running task for a %s volume",
  async (state) => {
    await expect(finish(state, "pause")).resolves.toBeUndefined();
  },
);

test("a service without replicas needs no data", async () => {
  await expect(finish("missing", "active", 0)).resolves.toBeUndefined();
});
