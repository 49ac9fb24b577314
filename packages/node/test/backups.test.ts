import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import { ClientError } from "@waggle/client";
import { expect, test, vi } from "vitest";
import { groupsOf } from "../src/backups/groups.ts";
import { plainParts } from "../src/backups/layout.ts";
import { recordBackup } from "../src/backups/record.ts";

function entry(blocks: number): Buffer {
  const bytes = randomBytes(512 * (blocks + 1));
  bytes.write("ustar", 257);
  return bytes;
}

async function partsOf(data: Buffer, chunkBytes: number): Promise<string[]> {
  const chunks = Array.from({ length: Math.ceil(data.length / chunkBytes) }, (_, at) =>
    data.subarray(at * chunkBytes, (at + 1) * chunkBytes),
  );
  const parts: string[] = [];
  for await (const { plain } of plainParts(Readable.from(chunks))) {
    parts.push(plain.toString("latin1"));
  }
  expect(parts.join("") === data.toString("latin1")).toBe(true);
  return parts;
}

test("a file has the same plain parts wherever it stands, and however its bytes arrive", async () => {
  const file = Buffer.concat([entry(5_000), Buffer.from("rest")]);
  const alone = await partsOf(file, 65_536);
  const moved = await partsOf(Buffer.concat([entry(3), file]), 10_007);
  expect(alone.map(({ length }) => length)).toEqual([2 ** 20, 2 ** 20, file.length - 2 ** 21]);
  expect(moved.slice(1).map((part, at) => part === alone[at])).toEqual([true, true, true]);
});

function pinned(Name: string, nodeId: string, Services: string[], Group?: string) {
  const Node = { ID: nodeId, Hostname: nodeId, State: "active" } as const;
  return { Name, Node, Services, Group, FormerNodes: [], Copies: [{ Node }] };
}

test("a backup reads the volumes of one group and node together, unless it takes one as it is", () => {
  const volumes = [
    pinned("log", "a", ["db"], "log"),
    pinned("files", "a", ["web"], "files"),
    pinned("rows", "a", ["db"], "log"),
    pinned("tmp", "a", ["db"], "log"),
    pinned("apart", "b", ["db"], "log"),
  ];
  expect(groupsOf(volumes, ["tmp"])).toEqual([["log", "rows"], ["files"], ["apart"], ["tmp"]]);
});

test("a backup succeeds although its record fails", async () => {
  const swarm = {
    recordBackup: () =>
      Promise.reject(new ClientError("refused", "the swarm has no leader", { status: 503 })),
  };
  const say = vi.fn<(line: string) => void>();
  await recordBackup({ swarm }, { withVolumes: true }, say);
  expect(say).toHaveBeenCalledOnce();
});
