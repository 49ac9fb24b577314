// Backups that outgrow the smallest parts. The limits are a millionth of the real ones.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { Client } from "@waggle/client";
import type { OffsiteAttempt } from "@waggle/swarm-manager";
import { expect, test, vi } from "vitest";
import type { Bucket } from "../../src/backups/bucket/bucket.ts";
import { createOffsitePort } from "../../src/backups/bucket/offsite.ts";
import { PART_LIMITS, planUpload } from "../../src/backups/bucket/plan.ts";
import { createKey } from "../../src/internal-backups.ts";
import { parseUnlockKey } from "../../src/internal-maintenance.ts";
import { sealBackup } from "../../src/membership/backup/backup-file.ts";

const LIMITS = { bytesMin: 8, bytesMax: 256, countMax: 10_000 };
const key = createKey();

/** @param volumes - The real size of each, and the size that its node reports. */
async function backUp(
  volumes: Record<string, [real: number, measured: number | undefined]>,
  earlierVolumes: OffsiteAttempt["earlierVolumes"] = [],
) {
  const header = { createdAtMs: 1, stateVersion: 19, usesUnlockKey: false };
  const Node = { ID: "n", State: "active" };
  const client = {
    swarm: {
      inspect: () => ({ ID: "swarm" }),
      backup: () => sealBackup(header, parseUnlockKey(key), Readable.from([Buffer.from("state")])),
    },
    volumes: {
      list: () =>
        Object.entries(volumes).map(([Name, [, Bytes]]) => ({
          Name,
          Node,
          Group: Name,
          Services: [],
          Copies: [{ Node, Bytes }],
        })),
      async *exportTogether([Name]: [string]) {
        yield await Promise.resolve({ Name, Consistent: true });
        for (let bytes = 0; bytes < volumes[Name]![0]; bytes += 10_000) yield Buffer.alloc(10_000);
      },
    },
    services: { list: () => [] },
    close: vi.fn(),
  } as unknown as Client;
  const partSizes: number[] = [];
  let object = Buffer.alloc(0);
  const bucket = {
    createUpload: () => "id",
    abortUpload: () => Promise.resolve(),
    put: vi.fn(),
    read: () => Readable.from([object]),
    upload: async (_name: string, _id: string, content: AsyncIterable<Buffer>, bytes: number) => {
      partSizes.push(bytes);
      object = await buffer(content);
      expect(object.length / bytes).toBeLessThanOrEqual(LIMITS.countMax);
    },
  } as unknown as Bucket;
  const clock = {
    now: () => 0,
    setTimer: (_: number, call: () => void) => (setImmediate(call), vi.fn()),
  };
  const port = createOffsitePort(clock, () => client, { openBucket: () => bucket, limits: LIMITS });
  const { contents, omissions } = await port.backUp({
    settings: { key, exclude: [], asIs: [] } as never,
    name: "name",
    signal: new AbortController().signal,
    earlierVolumes,
    onUpload: vi.fn(),
    onUploaded: vi.fn(),
    onProgress: vi.fn(),
  });
  return { partSizes, saved: contents?.volumes.map(({ name }) => name), omissions };
}

test("the real limits take 2.5 TB, and a small backup needs little memory", () => {
  const plan = (bytes: number) => planUpload(new Map([["rows", bytes]]), PART_LIMITS);
  expect([5e9, 1e12, 2.5e12].map((bytes) => plan(bytes).partBytes / 2 ** 20)).toEqual([
    8, 128, 256,
  ]);
  expect([2.5e12, 2.6e12].map((bytes) => plan(bytes).leftOut.size)).toEqual([0, 1]);
});

test("the parts fit the measured volumes, or else their last backup", async () => {
  const whole = { partSizes: [136], saved: ["rows"], omissions: [] };
  expect(await backUp({ rows: [1e6, 1e6] })).toEqual(whole);
  expect(await backUp({ rows: [1e6, undefined] }, [{ name: "rows", bytes: 1e6 }])).toEqual(whole);
  expect(await backUp({ rows: [5e5, undefined] })).toEqual({ ...whole, partSizes: [64] });
});

test("a volume beyond the limit is refused before the upload, and the others are saved", async () => {
  expect(await backUp({ films: [2e6, 2e6], rows: [1e6, 1e6], log: [1e4, 1e4] })).toEqual({
    partSizes: [136],
    saved: ["rows", "log"],
    omissions: [expect.stringMatching(/^volume films: it does not fit/)],
  });
});

test("a volume that is larger than measured gets larger parts, and blocks no other", async () => {
  expect(await backUp({ rows: [1e6, 1] })).toMatchObject({ partSizes: [8, 256], saved: ["rows"] });
  expect(await backUp({ films: [25e5, 1], rows: [1e5, 1e5] })).toMatchObject({
    saved: ["rows"],
    omissions: [expect.stringContaining("volume films")],
  });
});
