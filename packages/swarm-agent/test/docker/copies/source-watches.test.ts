import { openSync } from "node:fs";
import { join } from "node:path";
import type { CopyRequest } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { SourceWatches } from "../../../src/docker/copies/source-watches.ts";
import { openFilesIn, testFolder } from "../../support/folder.ts";

/** Each watch has a file of the folder as its queue. */
async function openWatches() {
  const folder = await testFolder();
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const watches = new SourceWatches(logger);
  const copy = (storeId: string, work = (_signal: AbortSignal) => Promise.resolve()) =>
    watches.withWatch({ storeId } as CopyRequest, new AbortController().signal, (watch, signal) => {
      const isNew = watch.queues[0] === 0;
      if (isNew) watch.queues[0] = openSync(join(folder, storeId), "w");
      return work(signal).then(() => ({ isNew, kept: undefined }));
    });
  return { watches, copy, countOpen: () => openFilesIn(folder) };
}

const ON_LINUX = { skip: process.platform !== "linux" };

test("a node keeps the watches of its last 40 copies, until it stops", ON_LINUX, async () => {
  const { watches, copy, countOpen } = await openWatches();
  for (let store = 0; store < 45; store++) await copy(String(store));
  expect([(await copy("5")).isNew, (await copy("4")).isNew]).toEqual([false, true]);
  await expect.poll(countOpen).toBe(40);
  watches.keepOnly(0);
  await expect.poll(countOpen).toBe(0);
});

test("a later copy cancels an earlier one, whose watch ends", ON_LINUX, async () => {
  const { watches, copy, countOpen } = await openWatches();
  const started = Promise.withResolvers<undefined>();
  const earlier = copy("store", (signal) => {
    started.resolve(undefined);
    return new Promise((_, reject) => (signal.onabort = () => reject(new Error("cancelled"))));
  });
  await started.promise;
  const [, later] = await Promise.all([
    expect(earlier).rejects.toThrow("cancelled"),
    copy("store"),
  ]);
  expect([later.isNew, countOpen()]).toEqual([true, 1]);
  watches.keepOnly(0);
});
