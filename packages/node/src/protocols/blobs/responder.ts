import { compressForLink, type CompressionOptions } from "@waggle/client/internal/packing";
import { oneAtATime } from "@waggle/swarm-state/internal";
import { type Connection, isTransportError } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { Platform } from "../../base/platform.ts";
import { decodeJson } from "../../peer/json.ts";
import { FrameSplitter } from "./frame-splitter.ts";
import { BLOB_BUSY_INTERVAL_MS } from "./limits.ts";
import { type BlobRequest, encode, isKeepalive, type OpenBlob, requestSchema } from "./messages.ts";

/** Brotli quality levels. A fast link gets no compression. */
const QUALITIES = [undefined, 1, 2];

/**
 * Carries out a request, and returns the blob for a `read`. Its error is sent to the dialer.
 * @param ended - Aborted when the connection has ended.
 */
export type BlobHandler = (
  request: BlobRequest,
  ended: AbortSignal,
) => OpenBlob | undefined | Promise<OpenBlob | undefined>;

export interface ResponderOptions {
  readonly platform: Pick<Platform, "clock" | "load">;
  readonly logger: Logger;
}

/**
 * Returns a function that reads the request of a connection, and sends the handler's answer.
 * @param idleMs - Time for which it waits for a dialer that neither sends nor reads.
 * @param onProgress - Called after each frame with bytes of a blob.
 */
export function createResponder(
  { platform: { clock, load }, logger }: ResponderOptions,
  idleMs: number,
  onProgress?: () => void,
): (connection: Connection, handler: BlobHandler) => void {
  // Compress one chunk at a time, to leave the rest of the thread pool to the Raft log.
  const serialize = oneAtATime();
  const compression: CompressionOptions = {
    qualities: QUALITIES,
    now: () => clock.monotonic(),
    run: (work) => serialize(() => load(work())),
  };

  async function respond(connection: Connection, handler: BlobHandler): Promise<void> {
    const ended = new AbortController();
    void connection.closed.then(() => ended.abort());
    const withIdleTimeout = <T>(wait: Promise<T>): Promise<T> =>
      wait.finally(clock.setTimer(idleMs, () => connection.destroy(), { ref: false }));
    const frames = connection.frames[Symbol.asyncIterator]();
    const first = await withIdleTimeout(frames.next());
    if (first.done === true) return;
    const request = decodeJson(first.value, requestSchema, "request");
    const work = async (): Promise<OpenBlob | undefined> => handler(request, ended.signal);
    const result = await withKeepalive(connection, clock, work()).catch(messageOf);
    if (typeof result === "string") {
      await withIdleTimeout(connection.send(encode({ type: "failed", message: result })));
    } else {
      const isPacked = request.type === "read" || undefined;
      await withIdleTimeout(
        connection.send(encode({ type: "done", size: result?.size ?? 0, isPacked })),
      );
      const splits = request.type === "read" && request.acceptsParts === true;
      const splitter = new FrameSplitter(clock);
      for await (const block of result ? compressForLink(result.chunks, compression) : []) {
        for (const frame of splits ? splitter.split(block) : [block]) {
          await withIdleTimeout(connection.send(frame));
          if (!isKeepalive(frame)) onProgress?.();
        }
      }
    }
    // The dialer closes the connection when it has read everything.
    await withIdleTimeout(frames.next());
    connection.destroy();
  }

  return (connection, handler) => {
    respond(connection, handler).catch((error: unknown) => {
      connection.destroy();
      // Readers leave at any time. Other failures are this node's own, such as those of its disk.
      if (!isTransportError(error)) logger.warn("cannot send a blob", { error: messageOf(error) });
    });
  };
}

function withKeepalive<T>(connection: Connection, clock: Clock, work: Promise<T>): Promise<T> {
  const later = (): (() => void) =>
    clock.setTimer(BLOB_BUSY_INTERVAL_MS, () => {
      // If the connection is lost, sending the answer fails too.
      connection.send(encode({ type: "busy" })).catch(() => undefined);
      cancel = later();
    });
  let cancel = later();
  return work.finally(() => cancel());
}
