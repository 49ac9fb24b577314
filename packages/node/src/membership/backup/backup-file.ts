import { createHash, hkdfSync, randomBytes } from "node:crypto";
import * as z from "zod";
import { decrypt, encryptToPieces, NONCE_BYTES } from "../../base/cipher.ts";
import { type Clock, yieldToEventLoop } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { damaged, type Frame, readFrames, writeFrames } from "./frames.ts";

const KEY_BYTES = 32;

/*
 * Version 2 is a backup with volumes. Each frame after its header begins with one of these bytes.
 * An encrypted frame also authenticates the SHA-256 of all plain frames before it.
 */
const [SEALED, PLAIN] = [0, 1];

/** A part to encrypt or, only in version 2, to store as it is. */
export type BackupPart = Uint8Array | { readonly plain: Uint8Array };

const headerSchema = z.object({
  createdAtMs: z.number(),
  /** The state version that a release needs to read the state. */
  stateVersion: z.number(),
  /** Whether the key is the swarm's unlock key. */
  usesUnlockKey: z.boolean(),
  salt: z.string(),
  /** Only in version 2. */
  swarmId: z.string().optional(),
});

/** The first frame of a backup, which is not encrypted. */
export type BackupHeader = z.output<typeof headerSchema>;

/**
 * Returns the bytes of a backup file. Each part is encrypted on its own. `key` is in base64. With a
 * clock, other work runs between the parts.
 */
export function sealBackup(
  header: Omit<BackupHeader, "salt">,
  key: string,
  parts: AsyncIterable<BackupPart>,
  clock?: Clock,
): AsyncIterable<Uint8Array> {
  const salt = randomBytes(KEY_BYTES).toString("base64");
  const first = Buffer.from(JSON.stringify({ ...header, salt }));
  const fileKey = fileKeyOf(key, first);
  const plain = header.swarmId === undefined ? undefined : createHash("sha256");
  async function* frames(): AsyncGenerator<Frame> {
    yield first;
    let count = 0;
    for await (const part of parts) {
      if (part instanceof Uint8Array) {
        const sealed = encryptToPieces(part, fileKey, nonceOf(count++), plain?.copy().digest());
        yield plain === undefined ? sealed : [Buffer.of(SEALED), ...sealed];
      } else {
        plain?.update(part.plain);
        yield [Buffer.of(PLAIN), part.plain];
      }
      if (clock !== undefined) await yieldToEventLoop(clock);
    }
  }
  return writeFrames(frames(), plain === undefined ? 1 : 2);
}

/**
 * Reads the whole file and checks its checksum. This needs no key.
 * @throws NodeError `invalid-argument`
 */
export async function checkBackup(file: AsyncIterable<Uint8Array>): Promise<BackupHeader> {
  let first: Buffer | undefined;
  for await (const frame of readFrames(file)) first ??= frame;
  return headerOf(first);
}

/**
 * Opens a backup. Iterating over `parts` throws NodeError `wrong-key`, or `invalid-argument` if the
 * file is damaged. A plain part can be trusted only after the next encrypted one. An empty part is
 * always an encrypted one.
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
    const plain = header.swarmId === undefined ? undefined : createHash("sha256");
    for await (const whole of frames) {
      const frame = whole.subarray(plain === undefined ? 0 : 1);
      if (plain !== undefined && whole[0] === PLAIN && frame.length > 0 && count > 0) {
        plain.update(frame);
        if (isReadable) yield frame;
        continue;
      }
      // After a failure the rest is still read, because a wrong checksum is the better explanation.
      const part: Buffer | undefined = isReadable
        ? decrypt(frame, fileKey, nonceOf(count), plain?.copy().digest())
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

/**
 * Derives a file's key. Each file has its own key, so nonces can count from 0. A changed header
 * gives another key.
 */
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
