import type { Entry } from "@waggle/raft-core";
import { describe, expect, it } from "vitest";
import { entriesOf } from "../../src/testing/case.ts";
import { createFaultVfs, type VfsFault } from "../../src/testing/index.ts";
import { randomOf } from "../../src/testing/seeded.ts";
import { openOn } from "./disk-image.ts";

const SEEDS = 40;

function indexesOf(entries: readonly Entry[]): readonly number[] {
  return entries.map(({ index }) => index);
}

// The page cache forgets, after a sync that failed, that it did not write (PostgreSQL's fsyncgate,
// 2018): pages read as written, and later syncs succeed without them.
describe("a process that restarts after a failed sync", () => {
  it("does not rely on data that is only in the cache, so later writes survive a power loss", async () => {
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const random = randomOf(seed);
      let fault: VfsFault | undefined;
      const options = {
        random,
        fault: (operation: string) => (operation === "sync" ? fault : undefined),
      };
      const disk = createFaultVfs(options);
      const first = await openOn(disk);
      await first.append({ entries: entriesOf(1, 3), sync: true });
      fault = "EIO";
      await expect(first.append({ entries: entriesOf(4, 9), sync: true })).rejects.toMatchObject({
        code: "failed",
      });
      fault = undefined;
      await first.close().catch(() => undefined);
      const killed = disk.restart(options);
      const second = await openOn(killed);
      const held = indexesOf(second.initial().entries);
      const next = (held.at(-1) ?? 0) + 1;
      await second.append({ entries: entriesOf(next, next), sync: true });
      const third = await openOn(killed.reboot(options));
      expect([seed, ...indexesOf(third.initial().entries)]).toEqual([seed, ...held, next]);
      await third.close();
    }
  });
});
