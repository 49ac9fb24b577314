import { expect, test } from "vitest";
import type { PinnedVolumeJson, VolumeHistoryEntryJson, VolumeStandbyJson } from "@waggle/client";
import { confirmFailover } from "../../src/cli/commands/volume-failover.ts";

const Copy = {
  ...{
    ID: "1",
    Time: "2026-05-04T03:02:01.5Z",
    AgeMs: 200_000,
    PauseMs: 0,
    Bytes: 0,
    SentBytes: 0,
  },
  Node: { ID: "b", Hostname: "b", State: "active" },
};

interface Case {
  readonly state?: string;
  readonly standby?: VolumeStandbyJson;
  readonly entries?: readonly VolumeHistoryEntryJson[];
  readonly yes?: boolean;
  /** Absent without a terminal. */
  readonly answer?: boolean;
}

/** Resolves to what the user has read. */
async function ask({
  state = "down",
  standby,
  yes = false,
  answer,
  entries = [],
}: Case): Promise<string> {
  const volume = (Name: string, ID: string): PinnedVolumeJson => ({
    ...{ Name, Services: [ID === "1" ? "db" : "web"], FormerNodes: [], Copies: [] },
    Node: { ID: "a", Hostname: "a", State: state },
    Standby: standby ?? { State: "late", Copy: { ...Copy, ID } },
  });
  const volumes = {
    history: () => Promise.resolve({ Entries: entries, Warnings: [] }),
    list: () => Promise.resolve([volume("rows", "1"), volume("log", "1"), volume("files", "2")]),
  };
  let text = "";
  const confirm = answer === undefined ? undefined : () => Promise.resolve(answer);
  const io = { err: (line: string) => void (text += line), confirm };
  await confirmFailover({ volumes }, { name: "rows", yes }, io);
  return text;
}

test("a failover first shows the copy, its other volumes, and the loss", async () => {
  expect(await ask({ answer: true })).toBe(
    "The standby copy of rows is on node b. It is from 2026-05-04 03:02:01 UTC, 3 minutes ago.\n" +
      "These volumes are in the same copy, and come too: log.\n" +
      "New tasks of db will start on b, without all that was written after that time.\n" +
      "Warning: if node a has only lost its network, it may still be writing, and answering the clients that reach it. Turn that machine off first.\n",
  );
});

test.each([
  [true, "waits until the lease of node a has run out"],
  [false, "may still be writing"],
])("a failover of a volume with HasFence: %s says that it %s", async (HasFence, text) => {
  const standby = {
    State: "late",
    Copy,
    AutoFailover: { MaxAgeMs: 300_000, Armed: false, HasFence },
  };
  expect(await ask({ yes: true, standby })).toContain(text);
});

test.each([
  ["the time that the node reports for the standby's copy", undefined],
  ["a copy that the swarm has only found", { State: "starting" }],
])("a failover shows %s", async (_title, standby) => {
  const entry = { ...Copy, Time: "2026-05-04T03:04:00Z", Volume: "rows", Others: [] };
  const entries = [{ ...entry, Store: "waggle-copy-1", WholeCopy: true }];
  const text = await ask({ yes: true, entries, ...(standby && { standby }) });
  expect(text).toContain("is on node b. It is from 2026-05-04 03:04:00 UTC");
});

test("a failover from a node that runs names the move", async () => {
  expect(await ask({ state: "drain", yes: true })).toContain("`swarm-node volume move rows b`");
});

test.each<[Case, string]>([
  [{}, "there is no terminal"],
  [{ answer: false }, "the failover was not started"],
  [{ yes: true, standby: { State: "missing", Problem: "Add a node." } }, "changed. Add a node."],
])("a failover does not begin with %o", async (given, message) => {
  await expect(ask(given)).rejects.toThrow(message);
});
