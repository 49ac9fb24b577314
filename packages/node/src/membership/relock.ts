import { join } from "node:path";
import { codeOf } from "../base/errors.ts";
import type { Disk, Platform } from "../base/platform.ts";
import { listLogFolders } from "../member-files.ts";
import { readIdentity, unlockIdentity, writeIdentity } from "../base/identity/identity-file.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import { createLogKey, type ManagerKeys } from "../base/identity/identity.ts";

export interface RelockOptions {
  readonly dataDirectory: string;
  readonly platform: Pick<Platform, "disk" | "random">;
  readonly identity: IdentityStore;
  readonly rotateLogKey: () => Promise<void>;
}

/**
 * Encrypts a manager's identity with the swarm's unlock key, or decrypts it if there is none. The
 * log gets a new key too, so that an earlier copy of the identity does not open later entries.
 * After a crash at any step, the next call continues.
 */
export async function relock(options: RelockOptions): Promise<void> {
  const { dataDirectory, identity } = options;
  const { disk, random } = options.platform;
  const interrupted = identity.current.manager;
  if (interrupted?.formerLogKey !== undefined) await changeLogKey(options, interrupted);
  const { manager, trust } = identity.current;
  if (manager === undefined || trust?.role !== "manager") return;
  const { unlockKey } = trust;
  if (manager.unlockKey === unlockKey) return;
  for (const folder of await listLogFolders(disk, dataDirectory)) {
    await relockBackup(disk, join(dataDirectory, folder), manager.unlockKey, unlockKey);
  }
  await changeLogKey(options, {
    ...manager,
    unlockKey,
    logKey: createLogKey(random),
    formerLogKey: manager.logKey,
  });
}

async function changeLogKey(
  { identity, rotateLogKey }: RelockOptions,
  manager: ManagerKeys,
): Promise<void> {
  await identity.update({ manager });
  await rotateLogKey();
  await identity.update({ manager: { ...manager, formerLogKey: undefined } });
}

/** Re-encrypts the identity that a recovery saved with the old log. */
async function relockBackup(
  disk: Disk,
  folder: string,
  formerKey: string | undefined,
  unlockKey: string | undefined,
): Promise<void> {
  const stored = await readIdentity(disk, folder);
  if (stored === undefined) return;
  try {
    const { manager, ...rest } = unlockIdentity(stored, formerKey);
    await writeIdentity(disk, folder, { ...rest, manager: manager && { ...manager, unlockKey } });
  } catch (error) {
    // A wrong key means that the file was already re-encrypted before a crash.
    if (codeOf(error) !== "wrong-key") throw error;
  }
}
