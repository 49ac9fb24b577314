import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { logIndex, nodeId as raftId, term } from "@waggle/raft-core";
import { expect, it, onTestFinished } from "vitest";
import { IdentityStore } from "../../src/base/identity/identity-store.ts";
import type { Identity } from "../../src/base/identity/identity.ts";
import { encryptLog } from "../../src/migrations/encrypt-log.ts";
import { openLog } from "../../src/manager/raft/open-log.ts";
import { filesWith } from "@waggle/test-hosts";
import { systemClock } from "../../src/system/clock.ts";
import { systemDisk } from "../../src/system/disk.ts";
import { systemPlatform } from "../../src/system/platform.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

it("an unencrypted log is replaced whole, also if the first attempt is interrupted", async () => {
  const dataDirectory = await mkdtemp(join(tmpdir(), "waggle-encrypt-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  const data = Buffer.alloc(1_500_000, "clear text");
  const entries = [1, 2, 3, 4, 5].map((at) => ({
    index: logIndex(at),
    term: term(2),
    kind: "normal" as const,
    data,
  }));
  const hardState = { term: term(3), vote: raftId(7), commit: logIndex(4) };
  const plain = await openLog(systemDisk, join(dataDirectory, "raft"), () => ({}));
  await plain.append({ hardState, entries, sync: true });
  await plain.close();
  const context = { dataDirectory, platform: systemPlatform, logger: createSilentLogger() };
  const start = (write: () => Promise<void>) =>
    new IdentityStore({ manager: { raftId: 7 } } as Identity, write, context.logger, systemClock);

  const crashing = start(() => Promise.reject(new Error("crash")));
  await expect(encryptLog(context, crashing)).rejects.toThrow("crash");
  await crashing.flush();
  expect(await filesWith(dataDirectory, "clear text")).not.toEqual([]);

  const identity = start(() => Promise.resolve());
  await encryptLog(context, identity);
  expect(await readdir(dataDirectory)).toEqual([identity.stored.manager?.logFolder]);
  expect(await filesWith(dataDirectory, "clear text")).toEqual([]);
  const log = await openLog(
    systemDisk,
    join(dataDirectory, "raft-0"),
    () => identity.stored.manager!,
  );
  const stored = log.initial();
  await log.close();
  expect(stored.hardState).toEqual(hardState);
  expect(stored.entries.filter((entry) => data.equals(entry.data))).toHaveLength(5);
});
