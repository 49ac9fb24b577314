import { expect, it } from "vitest";
import { describeMoves } from "../../../src/cli/commands/rebalance.ts";

it("the reason why a service stays names a command of swarm-node", () => {
  const Reason = "its last update is paused: continue with `docker service update`";
  const Skipped = [{ Service: { ID: "s", Name: "web" }, Reason }];
  expect(describeMoves({ Moves: [], Skipped, Complete: true }, true)).toContain(
    "web stays: its last update is paused: continue with `swarm-node service update`\n",
  );
});
