import { createHash } from "node:crypto";
import { withPeriodicGc } from "@waggle/swarm-agent/internal";

/** Counts and hashes the bytes of one stream. */
export class StreamDigest {
  bytes = 0;
  readonly #hash = createHash("sha256");
  readonly #onProgress: (bytes: number) => void;

  /** @param onProgress - Gets the bytes so far. If it throws, the stream fails. */
  constructor(onProgress: (bytes: number) => void) {
    this.#onProgress = onProgress;
  }

  async *pass(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of withPeriodicGc(chunks)) {
      this.#hash.update(chunk);
      this.bytes += chunk.length;
      this.#onProgress(this.bytes);
      yield chunk;
    }
  }

  digest(): string {
    return this.#hash.digest("hex");
  }
}

export function megabytesText(bytes: number): string {
  return `${Math.ceil(bytes / 1e6)} MB`;
}
