import type { Client } from "@waggle/client";
import { expect, test } from "vitest";
import { leaveSwarm } from "../src/remove.ts";

test("an error of a node that has left all the same does not stop a removal", async () => {
  const leave = (LocalNodeState: string) =>
    leaveSwarm({
      swarm: { leave: () => Promise.reject(new Error("too old")) },
      info: () => Promise.resolve({ Swarm: { LocalNodeState } }),
    } as unknown as Client);
  await leave("inactive");
  await expect(leave("active")).rejects.toThrow("too old");
});
