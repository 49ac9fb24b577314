import { createHash } from "node:crypto";
import { join } from "node:path";
import * as z from "zod";
import { areCredentialsConsistent } from "../../migrations/unchecked-identity.ts";
import { codeOf, messageOf, NodeError } from "../errors.ts";
import { IDENTITY_FILE_BYTES_MAX } from "../limits.ts";
import type { Disk } from "../platform.ts";
import { type Identity, identitySchema } from "./identity.ts";
import { encryptWithUnlockKey, decryptWithUnlockKey } from "./autolock.ts";

/** Adds the field `checksum`. It does not depend on white space. */
function withChecksum(fields: object): object {
  return { ...fields, checksum: checksumOf(fields) };
}

function checksumOf(fields: object): string {
  return createHash("sha256").update(JSON.stringify(fields)).digest("hex");
}

/** The name of the file in the data directory. */
export const IDENTITY_FILE = "identity.json";

const lockedSchema = identitySchema
  .pick({ version: true, nodeId: true, advertiseAddress: true })
  .extend({ locked: z.base64() });

const fileSchema = z.union([
  lockedSchema,
  identitySchema.refine(({ version, nodeKey }) => (version === 1) === (nodeKey !== undefined)),
]);

/** The file of a manager with autolock. `locked` is the encrypted {@link Identity}. */
export type LockedIdentity = z.output<typeof lockedSchema>;

/**
 * Returns `undefined` if the node is not in a swarm.
 * @throws NodeError `damaged` if the file is invalid or was changed.
 */
export async function readIdentity(
  disk: Disk,
  directory: string,
): Promise<Identity | LockedIdentity | undefined> {
  const path = join(directory, IDENTITY_FILE);
  let text: string;
  try {
    text = await disk.read(path, IDENTITY_FILE_BYTES_MAX);
  } catch (cause) {
    if (codeOf(cause) === "ENOENT") return undefined;
    if (codeOf(cause) === "EFBIG") throw damaged(path, cause);
    throw new NodeError(
      "damaged",
      `${path} cannot be read: ${messageOf(cause)}. Nothing was changed.`,
      { cause },
    );
  }
  try {
    return decode(text);
  } catch (cause) {
    throw damaged(path, cause);
  }
}

function damaged(path: string, cause: unknown): NodeError {
  return new NodeError(
    "damaged",
    `${path} is damaged. Nothing was changed. Restore the file from a backup, or remove the` +
      " data directory and join the swarm again. On the only manager, keep the directory until `swarm-node restore` has" +
      " worked in another one.",
    { cause },
  );
}

function decode(text: string): Identity | LockedIdentity {
  const { checksum, ...fields } = JSON.parse(text) as Record<string, unknown>;
  const stored = fileSchema.parse(fields);
  const isSound =
    checksum === undefined
      ? Object.keys(fields).every((name) => name in stored) &&
        ("locked" in stored || areCredentialsConsistent(stored))
      : checksum === checksumOf(fields);
  if (!isSound) throw new RangeError("its content was changed");
  return stored;
}

/** Decrypts the identity if it is locked. @throws NodeError `wrong-key` */
export function unlockIdentity(stored: Identity | LockedIdentity, unlockKey = ""): Identity {
  if (!("locked" in stored)) return stored;
  return identitySchema.parse(JSON.parse(decryptWithUnlockKey(stored.locked, unlockKey)));
}

/** Replaces the file atomically and syncs it. Only its owner can read it. */
export async function writeIdentity(
  disk: Disk,
  directory: string,
  identity: Identity,
): Promise<void> {
  await disk.replace(join(directory, IDENTITY_FILE), `${encodeIdentity(identity)}\n`);
}

/**
 * Removes the file, and an unfinished one that a crash left behind, because both contain keys.
 * Syncs the directory.
 */
export async function removeIdentity(disk: Disk, directory: string): Promise<void> {
  const path = join(directory, IDENTITY_FILE);
  await disk.remove(path);
  await disk.remove(`${path}.new`);
  await disk.sync(directory);
}

/** The text of the file. It is encrypted if the identity has an unlock key. */
export function encodeIdentity(identity: Identity): string {
  const { version, nodeId, advertiseAddress, nodeKey, manager, trust } = identity;
  const unlockKey = manager?.unlockKey;
  const fields = {
    ...identity,
    nodeKey: nodeKey?.toBase64(),
    manager: manager && {
      ...manager,
      swarmSecret: manager.swarmSecret?.toBase64(),
      logKey: manager.logKey?.toBase64(),
      formerLogKey: manager.formerLogKey?.toBase64(),
    },
    // Write only the unlock key that encrypts this file. A newer key in the trust must not reach
    // the disk before the file is encrypted with it.
    trust: trust && { ...trust, unlockKey },
  };
  if (unlockKey === undefined) return JSON.stringify(withChecksum(fields), undefined, 2);
  const locked = encryptWithUnlockKey(JSON.stringify(fields), unlockKey);
  return JSON.stringify(withChecksum({ version, nodeId, advertiseAddress, locked }), undefined, 2);
}
