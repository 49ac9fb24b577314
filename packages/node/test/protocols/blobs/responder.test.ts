import { expect, test, vi } from "vitest";
import { silentLogger } from "../../../src/base/logger.ts";
import { encode } from "../../../src/protocols/blobs/messages.ts";
import { createResponder } from "../../../src/protocols/blobs/responder.ts";
import { systemPlatform } from "../../../src/system/platform.ts";
import { createMemoryPair, frameReader, settle } from "../../support/memory-pair.ts";

/** Starts to send a blob, and resolves when the reader has the answer. */
async function startReading(chunks: AsyncIterable<Uint8Array>) {
  const { near, far } = await createMemoryPair();
  const warn = vi.fn();
  const options = { platform: systemPlatform, logger: { ...silentLogger, warn } };
  createResponder(options, 60_000)(far, () => ({ size: 2, chunks }));
  await near.send(encode({ type: "read", digest: `sha256:${"0".repeat(64)}`, offset: 0 }));
  await frameReader(near)();
  return { near, far, warn };
}

test("a disk that fails in the middle of a blob ends the connection, and is logged", async () => {
  async function* chunks() {
    yield Buffer.from("a");
    await settle();
    throw new Error("EIO");
  }
  const { far, warn } = await startReading(chunks());
  await far.closed;
  expect(warn.mock.calls).toEqual([["cannot send a blob", { error: "EIO" }]]);
});

test("a reader that leaves in the middle of a blob is not logged", async () => {
  let isFileClosed = false;
  async function* chunks() {
    try {
      for (;;) yield await settle().then(() => Buffer.from("a"));
    } finally {
      isFileClosed = true;
    }
  }
  const { near, warn } = await startReading(chunks());
  near.destroy();
  await expect.poll(() => isFileClosed).toBe(true);
  await settle();
  expect(warn).not.toHaveBeenCalled();
});
