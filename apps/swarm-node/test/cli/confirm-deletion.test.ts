import { expect, test } from "vitest";
import { ClientError, type NodeJson, type PinnedVolumeJson } from "@waggle/client";
import {
  type PromptContext,
  confirmCopyRemoval,
  confirmNodeRemoval,
  confirmReplacingImport,
  confirmReplacingMove,
  confirmVolumeRemoval,
} from "../../src/cli/commands/confirm-deletion.ts";

const nodeOf = (name: string) => ({ ID: name, Hostname: name, State: "active" });
const Copy = {
  ID: "1",
  Node: nodeOf("c"),
  Time: "",
  AgeMs: 0,
  PauseMs: 0,
  Bytes: 41e6,
  SentBytes: 0,
};
const Points = { Node: nodeOf("c"), Count: 3, Oldest: "", Bytes: 4e6 };
const onA = { Node: nodeOf("a"), Services: [], FormerNodes: [] };
const VOLUMES: PinnedVolumeJson[] = [
  {
    ...{ ...onA, Name: "rows", Group: "log", Standby: { State: "fresh", Copy, Points } },
    Copies: [
      { Node: nodeOf("a"), Bytes: 41_200_000 },
      { Node: nodeOf("b"), Bytes: 3_000_000 },
    ],
  },
  {
    ...onA,
    Name: "log",
    Group: "log",
    Copies: [{ Node: nodeOf("a"), Bytes: 4_000 }, { Node: nodeOf("b") }],
  },
  { ...onA, Name: "db.1:/srv", Copies: [] },
];

type Command = (asking: PromptContext) => Promise<unknown>;

/** Resolves to the copies that the command has named. `answer` is absent without a terminal. */
async function named(
  command: Command,
  answer: boolean | undefined,
  yes = false,
): Promise<string[]> {
  let text = "";
  const client = {
    volumes: {
      list: () => Promise.resolve(VOLUMES),
      history: () => Promise.resolve({ Entries: [], Warnings: [] }),
    },
    nodes: { inspect: (ID: string) => Promise.resolve({ ID } as NodeJson) },
  };
  const confirm = answer === undefined ? undefined : () => Promise.resolve(answer);
  await command({ client, yes, io: { err: (line) => void (text += line), confirm } });
  return text
    .split("\n")
    .slice(1, -1)
    .map((line) => line.trim());
}

const [PRESENT, OLD] = ["volume rows on a, 41.2 MB", "the old copy of volume rows on b, 3.0 MB"];

test.for<[string, Command, string[]]>([
  [
    "volume rm",
    (asking) => confirmVolumeRemoval(asking, ["rows", "db.1:/srv"]),
    [PRESENT, OLD, "the standby copy of rows on c, with 3 points in time, 45.0 MB"],
  ],
  ["volume rm --node", (asking) => confirmCopyRemoval(asking, ["rows"], "b"), [OLD]],
  [
    "volume move --replace",
    (asking) => confirmReplacingMove(asking, "rows", "b"),
    [OLD, "the old copy of volume log on b, size not known"],
  ],
  [
    "volume import --replace",
    (asking) => confirmReplacingImport(asking, "rows", undefined),
    [PRESENT],
  ],
  [
    "node rm --force",
    (asking) => confirmNodeRemoval(asking, "a"),
    [PRESENT, "volume log on a, 4 kB", "path db.1:/srv on a, size not known"],
  ],
  [
    "node rm --force of a standby's node",
    (asking) => confirmNodeRemoval(asking, "c"),
    ["the standby copy of rows on c, with 3 points in time, 45.0 MB"],
  ],
])(
  "%s names the data and asks, but only in a terminal and without --yes",
  async ([, command, lines]) => {
    expect(await named(command, true)).toEqual(lines);
    await expect(named(command, false)).rejects.toThrow("Nothing changed");
    expect(await named(command, false, true)).toEqual([]);
    expect(await named(command, undefined)).toEqual([]);
  },
);

test("a command that deletes nothing does not ask", async () => {
  expect(await named((asking) => confirmReplacingMove(asking, "rows", "c"), false)).toEqual([]);
  expect(await named((asking) => confirmNodeRemoval(asking, "b"), false)).toEqual([]);
});

test("node rm --force does not take a failed listing for a node without data", async () => {
  const failingWith = (status: number) => (asking: PromptContext) => {
    const list = () => Promise.reject(new ClientError("refused", "no listing", { status }));
    return confirmNodeRemoval(
      { ...asking, client: { ...asking.client, volumes: { ...asking.client.volumes, list } } },
      "a",
    );
  };
  await expect(named(failingWith(503), false)).rejects.toThrow("no listing");
  await expect(named(failingWith(404), false)).rejects.toThrow("no listing");
});
