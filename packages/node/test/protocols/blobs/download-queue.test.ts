import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { DownloadQueue } from "../../../src/protocols/blobs/download-queue.ts";
import { systemClock } from "../../../src/system/clock.ts";

/** Three large downloads have the slots, and their readers hold a chunk. Two more wait. */
async function fillQueue() {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const queue = new DownloadQueue(systemClock);
  const started: string[] = [];
  const open = (name: string, size = 1e6) => {
    async function* start() {
      started.push(name);
      yield await Promise.resolve(Buffer.from(name));
      throw new Error("the source has died");
    }
    const reader = new AbortController();
    const chunks = queue.run(size, start, reader.signal);
    return { reader, chunks, first: chunks.next().catch(String) };
  };
  const downloads = Array.from("abcde", (name) => open(name));
  const order = () => setImmediate().then(() => started.join(""));
  expect(await order()).toBe("abc");
  return { open, downloads, order };
}

test("a small blob passes the large ones", async () => {
  const { open, order } = await fillQueue();
  open("manifest", 0);
  expect(await order()).toBe("abcmanifest");
});

test("a download that fails or is aborted frees its slot", async () => {
  const { downloads, order } = await fillQueue();
  await expect(downloads[0]!.chunks.next()).rejects.toThrow("has died");
  expect(await order()).toBe("abcd");
  downloads[1]!.reader.abort();
  expect(await order()).toBe("abcde");
});

test("a download that is aborted while it waits never starts, and takes no slot", async () => {
  const { downloads, order } = await fillQueue();
  downloads[3]!.reader.abort(new Error("not wanted"));
  expect(await downloads[3]!.first).toBe("Error: not wanted");
  await downloads[0]!.chunks.return();
  expect(await order()).toBe("abce");
});

test("readers that take nothing do not hold up the others", async () => {
  const { order } = await fillQueue();
  vi.advanceTimersByTime(5_000);
  expect(await order()).toBe("abcde");
});
