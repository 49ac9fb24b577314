import type { StatusJson } from "@waggle/client";
import { expect, test } from "vitest";
import { renderStatus } from "../../src/cli/commands/status.ts";
import { printRiskSummary } from "../../src/io/risk-summary.ts";

const THREE = { Working: 3, Total: 3 };
const SAFE: StatusJson = {
  Nodes: THREE,
  Managers: THREE,
  Services: { Working: 1, Total: 1 },
  BackupAgeSeconds: 7_200,
  Problems: [],
  Risks: [],
  Accepted: [],
  Losses: [],
  Complete: true,
};
const RISK = { Code: "no-standby", Stack: "shop", Text: "It has\nno copy.", Advice: "Add one." };
const HOST = { NodeID: "1", Name: "host1", Down: false, LosesQuorum: false };

test("answers its three questions on one screen", () => {
  const Services = [
    { Name: "shop_db", Stack: "shop", Reasons: ["no-standby", "no-other-node"] },
    { Name: "shop_web", Stack: "shop", Reasons: [] },
  ];
  const Data = [
    { Name: "shop_data", Stack: "shop" },
    { Name: "shop_files", Stack: "shop", Survivor: "standby", AgeSeconds: 110 } as const,
  ];
  const status = {
    ...SAFE,
    Risks: [RISK],
    Accepted: [RISK],
    Losses: [{ ...HOST, Services, Data }],
  };
  expect(renderStatus(status, { all: false })).toBe(
    `Running: 1 of 1 service, 3 of 3 nodes, 3 of 3 managers. Last backup: 2 hours ago.

If a machine dies now:
  host1  stops: shop_db (no-standby, no-other-node)
         restarts elsewhere: shop_web
         you lose: all of shop_data, the last 110 seconds of shop_files
  Any other machine: no service stops, and no data is lost.

Risks:
  no-standby: It has no copy.
    > Add one.

To accept a risk, add \`x-accept-risks: [CODE]\` to the Compose file. --all shows 1 accepted risk.
`,
  );
});

test("calls nothing safe if the status is incomplete", () => {
  expect(renderStatus(SAFE, { all: false })).toContain("No problems, and no risks.");
  expect(renderStatus({ ...SAFE, Complete: false }, { all: false })).not.toMatch(
    /no risks|no data/,
  );
});

test.each([
  ["no risk", SAFE, ""],
  ["accepted risks", { ...SAFE, Accepted: [RISK] }, ""],
  [
    "risks",
    { ...SAFE, Risks: [RISK, RISK] },
    "shop has 1 risk: no-standby. See `swarm-node status shop`.\n",
  ],
  [
    "a failure",
    new Error("gone"),
    "The risks of shop are unknown (gone). See `swarm-node status shop`.\n",
  ],
])("the last line of a deployment with %s", async (_, answer, expected) => {
  let printed = "";
  const status = () => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer));
  const io = {
    err: (text: string) => void (printed += text),
    signal: new AbortController().signal,
  };
  await printRiskSummary({ status }, "shop", io);
  expect(printed).toBe(expected);
});
