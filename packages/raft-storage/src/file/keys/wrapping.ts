import type { KeyProvider, WrappedKey } from "./provider.ts";
import { isRaftStoreError, RaftStoreError, wrongKey } from "../../errors.ts";
import { isBytes, typeNameOf } from "../../internal/is-bytes.ts";
import { KEY_ID_BYTES_MAX, KEY_PROVIDER_SLOW_MS, WRAPPED_KEY_BYTES_MAX } from "../../limits.ts";

/** Size of a data key. */
export const DATA_KEY_BYTES = 32;

/**
 * Wraps a data key and verifies that the provider can unwrap it. Otherwise total data loss would go
 * unnoticed until the store is next opened.
 * @throws RaftStoreError `wrong-key`, `too-large`.
 */
export async function wrapKey(
  provider: KeyProvider,
  key: Uint8Array,
  file: string,
): Promise<WrappedKey> {
  const wrapped = await callProvider("wrap", file, async () => {
    const { keyId, bytes } = await provider.wrap(copyOf(key));
    if (typeof keyId !== "string") throw new TypeError("keyId is not a string");
    return { keyId, bytes: copyOf(bytes) };
  });
  checkSize(wrapped);
  if (Buffer.compare(await unwrapKey(provider, wrapped, file), key) === 0) return wrapped;
  throw wrongKey(file, "the key provider's unwrap does not return the key that its wrap got");
}

/** @throws RaftStoreError `wrong-key`. */
export async function unwrapKey(
  provider: KeyProvider,
  { keyId, bytes }: WrappedKey,
  file: string,
): Promise<Uint8Array> {
  const key = await callProvider("unwrap", file, async () =>
    copyOf(await provider.unwrap({ keyId, bytes: copyOf(bytes) })),
  );
  if (key.byteLength === DATA_KEY_BYTES) return key;
  throw wrongKey(file, "the key provider's unwrap gave a data key of the wrong length");
}

// Copies key bytes, because a provider may wipe or reuse any buffer that it has seen.
function copyOf(bytes: unknown): Uint8Array {
  if (isBytes(bytes)) return new Uint8Array(bytes);
  throw new TypeError(`the key has the type ${typeNameOf(bytes)}, not Uint8Array`);
}

async function callProvider<T>(
  method: keyof KeyProvider,
  file: string,
  call: () => Promise<T>,
): Promise<T> {
  const name = `the key provider's ${method}`;
  const timer = setTimeout(() => {
    process.emitWarning(
      `${file}: ${name} has not ended after ${KEY_PROVIDER_SLOW_MS} ms; the store waits for it`,
    );
  }, KEY_PROVIDER_SLOW_MS);
  try {
    return await call();
  } catch (cause) {
    throw wrongKey(
      file,
      isRaftStoreError(cause) ? cause.message : `${name} failed: ${String(cause)}`,
      cause,
    );
  } finally {
    clearTimeout(timer);
  }
}

function checkSize({ keyId, bytes }: WrappedKey): void {
  const idBytes = Buffer.byteLength(keyId);
  if (idBytes >= 1 && idBytes <= KEY_ID_BYTES_MAX && bytes.byteLength <= WRAPPED_KEY_BYTES_MAX) {
    return;
  }
  throw new RaftStoreError(
    "too-large",
    "the key provider returned a wrapped key that is too long, or an invalid key id",
  );
}
