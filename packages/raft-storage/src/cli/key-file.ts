import type { LogLocation } from "../file/segment/walk.ts";
import { readFully, type Vfs } from "../file/vfs/vfs.ts";
import { KeyRing } from "../file/keys/key-ring.ts";
import { createKeyProvider, type KeyProvider } from "../file/keys/provider.ts";
import { KEY_FILE_BYTES_MAX } from "../limits.ts";
import { type RaftLogArguments, type RaftLogDependencies, UsageError } from "./command.ts";

/**
 * Reads keys from a file with lines "ID BASE64". The last one is the current key.
 * @throws UsageError
 */
export async function readKeyFile(vfs: Vfs, path: string): Promise<KeyProvider> {
  const file = await vfs.open(path, "read");
  const bytes = await readFully(file, 0, KEY_FILE_BYTES_MAX + 1).finally(() => file.close());
  if (bytes.byteLength > KEY_FILE_BYTES_MAX) {
    throw new UsageError(
      `${path} is too large: a file of keys has at most ${KEY_FILE_BYTES_MAX} bytes`,
    );
  }
  const keys: Record<string, Uint8Array> = {};
  let current: string | undefined;
  for (const line of Buffer.from(bytes).toString("utf8").split("\n")) {
    if (line.trim() === "") continue;
    const [id = "", encoded = ""] = line.trim().split(/\s+/);
    const key = new Uint8Array(Buffer.from(encoded, "base64"));
    if (key.byteLength !== 32) {
      throw new UsageError(`${path}: key '${id}' must be 32 bytes in base64`);
    }
    keys[id] = key;
    current = id;
  }
  if (current === undefined) throw new UsageError(`${path} contains no key`);
  const held = { current, keys };
  return createKeyProvider(() => held);
}

/** Returns the directory, with its keys if they are given. @throws RaftStoreError `wrong-key`. */
export async function openLogLocation(
  { directory, provider }: RaftLogArguments,
  { vfs }: RaftLogDependencies,
): Promise<LogLocation> {
  const keys = provider && (await KeyRing.load({ vfs, directory, provider }));
  return { vfs, directory, keys };
}
