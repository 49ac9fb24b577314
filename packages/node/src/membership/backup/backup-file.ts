import { hkdfSync, randomBytes } from "node:crypto";
import * as z from "zod";
import { decrypt, encrypt, NONCE_BYTES } from "../../base/cipher.ts";
import { type Clock, nextTurn } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { damaged, readFrames, writeFrames } from "./frames.ts";

const KEY_BYTES = 32;

const headerSchema = z.object({
  createdAtMs: z.number(),
  /** The state version that a release needs to read the state. */
  stateVersion: z.number(),
  /** Whether the key is the swarm's unlock key. */
  usesUnlockKey: z.boolean(),
  salt: z.string(),
});

/** The first frame of a backup, which is not encrypted. */
export type BackupHeader = z.output<typeof headerSchema>;

/** Returns the bytes of a backup file. Each part is encrypted on its own. `key` is in base64. */
export function sealBackup(
  header: Omit<BackupHeader, "salt">,
  key: string,
  parts: AsyncIterable<Uint8Array>,
  clock: Clock,
): AsyncIterable<Uint8Array> {
  const salt = randomBytes(KEY_BYTES).toString("base64");
  const first = Buffer.from(JSON.stringify({ ...header, salt }));
  const fileKey = fileKeyOf(key, first);
  async function* frames(): AsyncGenerator<Uint8Array> {
    yield first;
    let count = 0;
    for await (const part of parts) {
      yield encrypt(part, fileKey, nonceOf(count++));
      await nextTurn(clock);
    }
  }
  return writeFrames(frames());
}

/** Reads the whole file and checks its checksum. This needs no key. @throws NodeError `invalid-argument` */
export async function checkBackup(file: AsyncIterable<Uint8Array>): Promise<BackupHeader> {
  let first: Buffer | undefined;
  for await (const frame of readFrames(file)) first ??= frame;
  return headerOf(first);
}

/**
 * Opens a backup. Iterating over `parts` throws NodeError `wrong-key`, or `invalid-argument` if the file is damaged.
 * @throws NodeError `invalid-argument`
 */
export async function openBackup(
  file: AsyncIterable<Uint8Array>,
  key: string,
): Promise<{ readonly header: BackupHeader; readonly parts: AsyncGenerator<Buffer, void> }> {
  const frames = readFrames(file);
  const next = await frames.next();
  const first = next.done === true ? Buffer.alloc(0) : next.value;
  const header = headerOf(first);
  const fileKey = fileKeyOf(key, first);
  async function* parts(): AsyncGenerator<Buffer, void> {
    let count = 0;
    let isReadable = true;
    for await (const frame of frames) {
      // After a failure the rest is still read, because a wrong checksum is the better explanation.
      const part: Buffer | undefined = isReadable
        ? decrypt(frame, fileKey, nonceOf(count))
        : undefined;
      isReadable = part !== undefined;
      if (part === undefined) continue;
      count++;
      yield part;
    }
    if (!isReadable) throw count === 0 ? wrongKey(header) : damaged("it was changed");
  }
  return { header, parts: parts() };
}

function headerOf(frame: Buffer | undefined): BackupHeader {
  try {
    return headerSchema.parse(JSON.parse(frame?.toString() ?? ""));
  } catch (cause) {
    throw damaged("its header is invalid", { cause });
  }
}

/** Each file has its own key, so nonces can count from 0. A changed header gives another key. */
function fileKeyOf(key: string, header: Buffer): Buffer {
  return Buffer.from(
    hkdfSync("sha256", Buffer.from(key, "base64"), header, "waggle backup", KEY_BYTES),
  );
}

function nonceOf(count: number): Buffer {
  const nonce = Buffer.alloc(NONCE_BYTES);
  nonce.writeUInt32BE(count);
  return nonce;
}

function wrongKey({ usesUnlockKey, createdAtMs }: BackupHeader): NodeError {
  const time = new Date(createdAtMs).toJSON();
  const needed = usesUnlockKey
    ? `the unlock key that the swarm had at ${time}`
    : "the key file that it was made with";
  return new NodeError(
    "wrong-key",
    `this key does not open the backup. Nothing changed. Use ${needed}.`,
  );
}
