import { expect, test } from "vitest";
import { createLogSpaceGuard } from "../../../src/manager/raft/log-space-guard.ts";

test("changes are refused while the disk has no room for the log, with the missing space", async () => {
  let free = 3e6;
  const guard = createLogSpaceGuard({ freeBytes: () => Promise.resolve(free) }, "/data/raft");
  await guard.check();
  guard.reportFull();
  const refusal = /\/data\/raft needs 4 MB and has 3 MB\. Nothing was changed\./;
  await expect(guard.check()).rejects.toThrow(refusal);
  free = 20e6;
  await guard.check();
  free = 0;
  // The log reports again when it runs out of disk space again.
  await guard.check();
});
