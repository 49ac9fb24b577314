import type { Volume } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { howToColocate, recoveryOptions } from "../../src/rules/volume-advice.ts";
import { idOf } from "../support/samples.ts";
import { StagedSwarm } from "./staged-swarm.ts";

test("a volume is moved to a path of the host, and a path is never moved", async () => {
  const view = (await StagedSwarm.start()).store.view();
  const adviceFor = (name: string): string =>
    howToColocate(view, [
      { name, nodeId: idOf("a") },
      { name: "web.1:/srv", nodeId: idOf("b") },
    ]);
  expect(adviceFor("rows")).toBe("Bring them to one node: `swarm-node volume move rows b`.");
  expect(adviceFor("web.1:/opt")).toContain("copy the files");
});

test("a copy from before a move comes after a newer copy and the backup", async () => {
  const view = (await StagedSwarm.start()).store.view();
  const copies = [
    { nodeId: idOf("a"), changedAtMs: 1_000 },
    { nodeId: idOf("b"), changedAtMs: 9_000 },
  ];
  const meta = { kind: "volume", id: "", version: 0, createdAtMs: 0, updatedAtMs: 0 } as const;
  const volume: Volume = {
    ...meta,
    name: "rows",
    nodeId: idOf("c"),
    sinceMs: 2_000,
    isCreated: true,
    formerNodeIds: [idOf("a"), idOf("b")],
    partialImportId: "backup0000000000000005000",
    survey: { copies, silentNodeIds: [] },
  };
  expect(recoveryOptions(view, volume).join(" ")).toMatch(
    /^Use the copy on node b.*Use the backup.*Use the old copy on node a/,
  );
});
