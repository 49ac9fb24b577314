import { expect, it } from "vitest";
import { CommitQueue, type QueuedBatch } from "../../src/file/commit-queue.ts";
import { createNodeVfs } from "../../src/file/vfs/node-vfs.ts";

it("sockets can send before each blocking write, also for a single writer", async () => {
  const order: string[] = [];
  const queue = new CommitQueue((group) => {
    order.push("write");
    for (const { resolve } of group) resolve();
    return undefined;
  }, createNodeVfs().turn);
  for (let round = 0; round < 3; round++) {
    process.nextTick(() => order.push("send"));
    await new Promise<void>((resolve) => queue.append({ resolve, bodyBytes: 1 } as QueuedBatch));
  }
  expect(order.join(" ")).toBe("send write send write send write");
});
