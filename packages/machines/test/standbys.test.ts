import type { Client, NodeJson, PinnedVolumeJson } from "@waggle/client";
import { expect, test } from "vitest";
import { findLosses, findStandbys } from "../src/swarm/drain.ts";
import { awaitPoints } from "../src/swarm/recovery-points.ts";

/** The volume `rows` is on node a, and its standby copy on node b. */
function swarmWith(State: string, Findings: object[] = []): Client {
  const Copy = {
    ...{ ID: "1", Time: "", AgeMs: 180_000, PauseMs: 0, Bytes: 0, SentBytes: 0 },
    Node: { ID: "b", Hostname: "b", State: "active" },
  };
  const volume: PinnedVolumeJson = {
    ...{ Name: "rows", Services: ["db"], FormerNodes: [], Copies: [] },
    Node: { ID: "a", Hostname: "a", State },
    Standby: { State: "fresh", Copy },
  };
  const volumes = { list: () => Promise.resolve([volume]) };
  const nodes = { explain: () => Promise.resolve({ Findings }) };
  return { volumes, nodes, plan: () => Promise.resolve({ Problems: [] }) } as unknown as Client;
}

test.each([
  ["a", "active", "standby copy on b (3 min old). Run: swarm-node volume move rows NODE"],
  ["a", "down", "standby copy on b (3 min old). Run: swarm-node volume failover rows"],
  ["b", "down", "the only copy of the volume rows (3 min old)"],
  ["b", "removed", "Run: swarm-node volume failover rows"],
])("node %s is needed if the volume's node is %s", async (ID, state, loss) => {
  expect(await findLosses(swarmWith(state), { ID } as NodeJson)).toEqual([
    expect.stringContaining(loss),
  ]);
});

test("the node of a standby may go while the volume's node runs, with a notice", async () => {
  const [client, node] = [swarmWith("active"), { ID: "b" } as NodeJson];
  expect(await findLosses(client, node)).toEqual([]);
  expect(await findStandbys(client, node)).toEqual([expect.stringContaining("rows (3 min old)")]);
});

test("a cluster that lacks a member is named before the advice to move a volume", async () => {
  const client = swarmWith("active", [
    { Cause: "volume-pinned", Text: "It has rows.", Advice: [] },
    { Cause: "cluster-member-missing", Text: "It lacks db2.", Advice: ["Bring it back."] },
  ]);
  expect(await findLosses(client, { ID: "a" } as NodeJson)).toEqual([
    "It lacks db2. Bring it back.",
    expect.stringContaining("volume move rows"),
  ]);
});

const finding = (Cause: string, Text: string) => ({ Cause, Text, Details: [Text], Advice: [] });

/** Each question about node b gets the next of these answers. */
async function awaitWith(answers: object[][]) {
  const said: string[] = [];
  const client = {
    nodes: { explain: () => Promise.resolve({ Findings: answers.shift() }) },
  } as unknown as Client;
  const session = { say: (line: string) => said.push(line), signal: new AbortController().signal };
  return { left: await awaitPoints(client, { ID: "b" } as NodeJson, session), said };
}

test("a removal waits for moving points, and warns of data that were set aside", async () => {
  const answers = [
    [finding("points-moving", "1 MB"), finding("data-stay", "aside")],
    [finding("points-moving", "2 MB")],
    [],
  ];
  expect(await awaitWith(answers)).toEqual({ left: [], said: ["Warning: aside", "1 MB"] });
  expect(answers).toEqual([]);
});

test("points are named if their transfer fails", async () => {
  const failing = [[finding("points-moving", "1 MB")], [finding("points-stay", "full")]];
  expect((await awaitWith(failing)).left).toEqual(["full"]);
});
