import type { Writable } from "node:stream";

/** Writes to a response with back-pressure. Several callers can write at the same time. */
export interface StreamWriter {
  /** Resolves when there is room for more, or when the client has disconnected; later writes are then discarded. */
  write(bytes: Uint8Array): Promise<void>;
}

/** Create only one per response. */
export function createStreamWriter(response: Writable): StreamWriter {
  let drained: Promise<void> | undefined;
  let resolveDrained: () => void;
  const release = (): void => {
    if (drained === undefined) return;
    drained = undefined;
    resolveDrained();
  };
  response.on("drain", release);
  response.on("close", release);
  return {
    write: async (bytes) => {
      // All waiting writers continue at once, and the first may fill the buffer again.
      while (drained !== undefined) await drained;
      if (response.destroyed || response.write(bytes)) return;
      drained = new Promise((resolve) => {
        resolveDrained = resolve;
      });
      await drained;
    },
  };
}

/** Aborted when the response has ended, or the client has disconnected. */
export function signalOf(response: Writable): AbortSignal {
  const closed = new AbortController();
  if (response.destroyed) closed.abort();
  response.once("close", () => closed.abort());
  return closed.signal;
}
