import type { IncomingHttpHeaders } from "node:http";
import { BucketError, notS3 } from "./errors.ts";
import type { Patience } from "./patience.ts";
import type { BucketResponse } from "./request.ts";

interface Download {
  /** Completes "cannot …". */
  readonly action: string;
  readonly get: (headers: Readonly<Record<string, string>>) => Promise<BucketResponse>;
  readonly patience: Patience;
  /** The size of the object, for responses that do not state it. */
  readonly expectedBytes: number | undefined;
}

/** What tells one object from another of the same name. */
interface Identity {
  readonly bytes: number | undefined;
  readonly etag: string | undefined;
}

/** Streams one object from as many responses as it takes. */
export async function* download({
  action,
  get,
  patience,
  expectedBytes,
}: Download): AsyncGenerator<Buffer> {
  let offset = 0;
  let known: Identity = { bytes: undefined, etag: undefined };
  for (;;) {
    try {
      const response = await get(offset === 0 ? {} : { range: `bytes=${offset}-` });
      try {
        // No object of ours is a web page, but a proxy's notice of an outage is.
        if (response.headers["content-type"]?.startsWith("text/html") === true) throw notS3(action);
        const { start, ...identity } = describeBody(response.headers);
        if (start > offset) throw new BucketError(action, "the response has the wrong range");
        known = offset === 0 ? identity : requireSameObject(action, known, identity);
        // A server that ignores the range sends the beginning again.
        let position = start;
        for await (const chunk of response.chunks) {
          const fresh = chunk.subarray(offset - position);
          position += chunk.length;
          if (fresh.length === 0) continue;
          offset = position;
          yield fresh;
          patience.advance(fresh.length);
        }
      } finally {
        response.close();
      }
      if (offset >= (known.bytes ?? expectedBytes ?? 0)) return;
      throw new BucketError(action, "the response ended early");
    } catch (error) {
      // Only the end of the response is missing, and there is no range left to ask for.
      if (error instanceof BucketError && offset === (known.bytes ?? expectedBytes)) return;
      await patience.waitOrThrow(error);
    }
  }
}

/** The status says nothing about the range, because rclone sends one with 200. */
function describeBody(headers: IncomingHttpHeaders): Identity & { readonly start: number } {
  const range = /^bytes (\d+)-\d+\/(\d+)?/.exec(headers["content-range"] ?? "");
  const bytes = range === null ? headers["content-length"] : range[2];
  return {
    start: Number(range?.[1] ?? 0),
    bytes: bytes === undefined ? undefined : Number(bytes),
    etag: headers.etag?.replace(/^W\/|"/g, ""),
  };
}

function requireSameObject(action: string, known: Identity, found: Identity): Identity {
  const merged = { bytes: known.bytes ?? found.bytes, etag: known.etag ?? found.etag };
  const differs = (key: keyof Identity) => found[key] !== undefined && found[key] !== merged[key];
  if (!differs("bytes") && !differs("etag")) return merged;
  throw new BucketError(action, "it was replaced during the download", { code: "Replaced" });
}
