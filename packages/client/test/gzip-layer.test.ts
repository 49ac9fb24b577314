import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compressForLink, decodeBlocks } from "../src/packing/compression.ts";
import { applyDelta, encodeDelta } from "../src/packing/delta.ts";
import { packGzipLayer, unpackGzipLayer } from "../src/packing/gzip-layer.ts";
import { LINK_TRIAL_BYTES, LINK_TRIAL_MS } from "../src/packing/limits.ts";

const seed = Number(process.env["TEST_SEED"] ?? 1);

const noise = (outputLength: number): Buffer => createHash("shake128", { outputLength }).digest();

function inChunks(bytes: Buffer, size = 50_000): Readable {
  const count = Math.ceil(bytes.length / size);
  return Readable.from(
    Array.from({ length: count }, (_, at) => bytes.subarray(at * size, (at + 1) * size)),
  );
}

/** Packs for a link that stalls at the frame with the number `stallsAt`. */
async function pack(gzip: AsyncIterable<Buffer>, { forwards = true, stallsAt = Infinity } = {}) {
  const seen = { repackedBytes: 0, isSlow: false };
  let nowMs = 0;
  async function* counted(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of content) {
      seen.repackedBytes += chunk.length;
      yield chunk;
    }
  }
  const frames = [];
  for await (const frame of packGzipLayer(gzip, {
    forwards,
    onSlowLink: () => (seen.isSlow = true),
    pack: (rest) =>
      compressForLink(encodeDelta(counted(rest), new Map()), { qualities: [0], now: () => 0 }),
    now: () => nowMs,
  })) {
    if (frames.length === stallsAt) nowMs += LINK_TRIAL_MS + 1;
    frames.push(frame);
  }
  return { ...seen, packed: Buffer.concat(frames) };
}

const unpack = (packed: Buffer): Promise<Buffer> =>
  buffer(
    unpackGzipLayer(decodeBlocks(inChunks(packed)), (blocks) =>
      applyDelta(blocks, () => Promise.reject(new Error("there are no bases"))),
    ),
  );

test("a link that has passed its trial gets the gzip stream, also if it stalls later", async () => {
  const content = noise(LINK_TRIAL_BYTES + 3_000_000);
  const gzip = gzipSync(content, { level: 0 });
  const { packed, ...seen } = await pack(inChunks(gzip, gzip.length), { stallsAt: 7 });
  expect(seen).toEqual({ repackedBytes: 0, isSlow: false });
  expect((await unpack(packed)).equals(content)).toBe(true);
});

test("a slow link gets the rest packed anew, and nothing twice", async () => {
  const content = noise(500_000);
  const { packed, repackedBytes, isSlow } = await pack(inChunks(gzipSync(content)), {
    stallsAt: 1,
  });
  expect([isSlow, Math.round(repackedBytes / 10_000)]).toEqual([true, 40]);
  expect((await unpack(packed)).equals(content)).toBe(true);
});

test("the delta can take over at any byte of the gzip stream", async () => {
  const part = fc.oneof(
    fc.nat(400).map(noise),
    fc.nat(400).map((size) => Buffer.from(noise(size).toString("hex"))),
    fc.nat(600_000).map((size) => Buffer.alloc(size, "ab")),
  );
  const property = fc.property(
    fc.array(fc.array(part, { maxLength: 3 }), { minLength: 1, maxLength: 2 }),
    fc.nat(9),
    fc.nat(),
    fc.boolean(),
    async (members, level, at, forwards) => {
      const gzip = Buffer.concat(members.map((each) => gzipSync(Buffer.concat(each), { level })));
      const cut = 1 + (at % gzip.length);
      const chunks = Readable.from([gzip.subarray(0, cut), gzip.subarray(cut)]);
      const { packed } = await pack(chunks, { forwards, stallsAt: 0 });
      expect((await unpack(packed)).equals(Buffer.concat(members.flat()))).toBe(true);
    },
  );
  await fc.assert(property, { seed, numRuns: 30 });
});

test("a damaged gzip stream is refused, and so is an upload that ends within it", async () => {
  const gzip = gzipSync(noise(100_000));
  const { packed } = await pack(inChunks(gzip));
  await expect(unpack(packed.subarray(0, -4))).rejects.toThrow("no end mark");
  packed.writeUInt8(packed.readUInt8(1_000) ^ 1, 1_000);
  await expect(unpack(packed)).rejects.toThrow(new RangeError("the gzip stream is damaged"));
});

test.each([true, false])("an export that fails ends the upload; forwards: %s", async (forwards) => {
  const failure = new Error("the Engine has stopped");
  async function* broken(): AsyncGenerator<Buffer> {
    yield gzipSync(noise(100_000)).subarray(0, 50_000);
    await Promise.reject(failure);
  }
  await expect(pack(broken(), { forwards })).rejects.toBe(failure);
});
