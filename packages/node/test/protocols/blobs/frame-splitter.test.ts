import { randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { FrameSplitter } from "../../../src/protocols/blobs/frame-splitter.ts";
import { BLOB_CHUNK_BYTES, BLOB_FRAME_BYTES_MIN } from "../../../src/protocols/blobs/limits.ts";

test("frames grow on a fast link, and shrink when it slows down", () => {
  let nowMs = 0;
  const splitter = new FrameSplitter({ monotonic: () => nowMs });
  const block = randomBytes(BLOB_CHUNK_BYTES);
  /** Returns the frames of the last block. */
  const send = (blocks: number, bytesPerMs: number): Uint8Array[] => {
    let frames: Uint8Array[] = [];
    for (let count = 0; count < blocks; count++) {
      frames = [];
      for (const frame of splitter.split(block)) {
        frames.push(frame);
        nowMs += frame.length / bytesPerMs;
      }
      expect(block.equals(Buffer.concat(frames))).toBe(true);
    }
    return frames;
  };
  expect(send(1, 125_000)[0]).toHaveLength(BLOB_FRAME_BYTES_MIN);
  expect(send(16, 125_000)).toHaveLength(1);
  expect(send(4, 125)[0]).toHaveLength(BLOB_FRAME_BYTES_MIN);
});
