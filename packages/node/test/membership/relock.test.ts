import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import {
  readIdentity,
  unlockIdentity,
  writeIdentity,
} from "../../src/base/identity/identity-file.ts";
import { IdentityStore } from "../../src/base/identity/identity-store.ts";
import { createLogKey, type Identity } from "../../src/base/identity/identity.ts";
import { relock } from "../../src/membership/relock.ts";
import { openLog } from "../../src/manager/raft/open-log.ts";
import { filesWith } from "@waggle/test-hosts";
import { systemClock } from "../../src/system/clock.ts";
import { systemDisk } from "../../src/system/disk.ts";
import { systemPlatform } from "../../src/system/platform.ts";
import { nodeId } from "../support/local-store.ts";
import { createSilentLogger } from "../support/silent-logger.ts";
import { TRUST } from "../support/test-authority.ts";

const unlockKey = createLogKey(systemPlatform.random).toBase64();
const unlocked: Identity = {
  version: 2,
  nodeId: nodeId(1),
  manager: { raftId: 1, logKey: createLogKey(systemPlatform.random) },
  listenAddress: "a:1",
  advertiseAddress: "a:1",
  managers: [],
};

/** Starts from the disk and learns of the unlock key. All writes after the given number fail. */
async function runUntilCrash(dataDirectory: string, writes: number): Promise<void> {
  let left = writes;
  const step = (run: () => Promise<void>) =>
    left-- > 0 ? run() : Promise.reject(new Error("crash"));
  const stored = unlockIdentity((await readIdentity(systemDisk, dataDirectory))!, unlockKey);
  const identity = new IdentityStore(
    stored,
    (next) => step(() => writeIdentity(systemDisk, dataDirectory, next)),
    createSilentLogger(),
    systemClock,
  );
  const log = await openLog(
    systemDisk,
    join(dataDirectory, "raft"),
    () => identity.current.manager!,
  );
  identity.adoptTrust({ ...TRUST, role: "manager", unlockKey });
  await identity.flush();
  await relock({
    platform: systemPlatform,
    dataDirectory,
    identity,
    rotateLogKey: () => step(() => log.rotateKeys()),
  }).finally(() => Promise.all([log.close(), identity.flush()]));
}

it.each([0, 1, 2, 3])(
  "a manager that crashes after %i writes of a lock completes it at its next start",
  async (writes) => {
    const directory = await mkdtemp(join(tmpdir(), "waggle-lock-"));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    await writeIdentity(systemDisk, directory, unlocked);
    await expect(runUntilCrash(directory, writes)).rejects.toThrow("crash");
    expect(await filesWith(directory, unlockKey)).toEqual([]);

    await runUntilCrash(directory, Infinity);
    const stored = (await readIdentity(systemDisk, directory))!;
    expect(() => unlockIdentity(stored)).toThrow("invalid key provided");
    expect(unlockIdentity(stored, unlockKey).manager).not.toHaveProperty("formerLogKey");
    await runUntilCrash(directory, 0);
    // A copy of the identity from before the lock no longer opens the log.
    await expect(
      openLog(systemDisk, join(directory, "raft"), () => unlocked.manager!),
    ).rejects.toMatchObject({
      code: "damaged",
    });
  },
);
