import type { KeyProvider } from "./provider.ts";
import { readFully, type Vfs, withFile } from "../vfs/vfs.ts";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { corrupt, RaftStoreError, wrongKey } from "../../errors.ts";
import { KEYS_MAX } from "../../limits.ts";
import { KEYS_NAME } from "../names.ts";
import { replaceFile } from "../replace-file.ts";
import { FileCipher, KEY_SALT_BYTES } from "./cipher.ts";
import { decodeKeys, encodeKeys, KEYS_FILE_BYTES_MAX, type StoredKey } from "./keys-file.ts";
import { DATA_KEY_BYTES, unwrapKey, wrapKey } from "./wrapping.ts";

/** The data key of a file, and the salt for deriving the file's own key. */
export interface FileKey {
  readonly id: number;
  readonly salt: Uint8Array;
}

/** Location of the data keys, and the provider that wraps them. */
export interface KeyLocation {
  readonly vfs: Vfs;
  readonly directory: string;
  readonly provider: KeyProvider;
}

/** The data keys of a store. */
export class KeyRing {
  readonly #location: KeyLocation;
  #keys: ReadonlyMap<number, Uint8Array>;

  private constructor(location: KeyLocation, keys: ReadonlyMap<number, Uint8Array>) {
    this.#location = location;
    this.#keys = keys;
  }

  /**
   * Reads and unwraps the keys without changing anything. Empty if there are none yet.
   * @throws RaftStoreError
   * `corrupt`, `wrong-key`.
   */
  static async load(location: KeyLocation): Promise<KeyRing> {
    const { vfs, directory, provider } = location;
    const keys = new Map<number, Uint8Array>();
    if (!(await vfs.list(directory)).includes(KEYS_NAME)) return new KeyRing(location, keys);
    const file = join(directory, KEYS_NAME);
    const bytes = await withFile(vfs.open(file, "read"), async (opened) =>
      readFully(opened, 0, Math.min(await opened.size(), KEYS_FILE_BYTES_MAX + 1)),
    );
    const stored = decodeKeys(bytes);
    if (typeof stored === "string") throw corrupt(file, 0, stored);
    for (const { id, wrapped } of stored) keys.set(id, await unwrapKey(provider, wrapped, file));
    return new KeyRing(location, keys);
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0;
  }

  /** Returns the key for a new file, based on the current data key. */
  next(): FileKey {
    const id = Math.max(...this.#keys.keys());
    return { id, salt: new Uint8Array(randomBytes(KEY_SALT_BYTES)) };
  }

  /** @throws RaftStoreError `wrong-key` if the data key is missing. */
  cipher(file: string, key: FileKey, header: Uint8Array): FileCipher {
    const dataKey = this.#keys.get(key.id);
    if (dataKey === undefined) {
      throw wrongKey(file, `data key ${key.id} is missing in ${KEYS_NAME}`);
    }
    return new FileCipher(dataKey, key.salt, header);
  }

  /**
   * Adds a new data key and wraps all data keys with the provider's current key. Durable when it
   * resolves; the provider's previous key is then no longer needed.
   * @throws RaftStoreError `wrong-key`, `too-large`, and errors of
   * the file system.
   */
  async rotate(): Promise<void> {
    const id = Math.max(0, ...this.#keys.keys()) + 1;
    await this.#replace(
      new Map([...this.#keys, [id, new Uint8Array(randomBytes(DATA_KEY_BYTES))]]),
    );
  }

  /** Deletes data keys that no file uses, except the current one. */
  async keepOnly(needed: ReadonlySet<number>): Promise<void> {
    const current = Math.max(...this.#keys.keys());
    const kept = new Map([...this.#keys].filter(([id]) => id === current || needed.has(id)));
    if (kept.size < this.#keys.size) await this.#replace(kept);
  }

  async #replace(keys: ReadonlyMap<number, Uint8Array>): Promise<void> {
    const { vfs, directory, provider } = this.#location;
    if (keys.size > KEYS_MAX) throw new RaftStoreError("too-large", `${keys.size} data keys`);
    const stored: StoredKey[] = [];
    for (const [id, key] of keys) {
      stored.push({ id, wrapped: await wrapKey(provider, key, directory) });
    }
    await replaceFile({ vfs, directory }, KEYS_NAME, encodeKeys(stored));
    this.#keys = keys;
  }
}
