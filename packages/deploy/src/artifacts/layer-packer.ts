import { isClientError } from "@waggle/client";
import { callEndpoint, endpoints, requestTo } from "@waggle/client/internal/endpoints";
import {
  compressForLink,
  encodeDelta,
  PIECE_BYTES_MAX,
  readIndex,
} from "@waggle/client/internal/packing";
import { UPLOAD_BASES_MAX } from "../limits.ts";
import type { BlobReference } from "./names.ts";
import type { ShipContext } from "./ship-context.ts";

/** Timeout for a layer upload. Managers abort one that stalls. */
const UPLOAD_TIMEOUT_MS = 3_600_000;
/**
 * Timeout for a manager to list the chunks of earlier layers. The upload then uses those that have
 * arrived.
 */
const INDEX_TIMEOUT_MS = 60_000;

/**
 * Brotli quality levels. The first is as good as gzip, and three times as fast. Buffers hide the
 * speed of the link for the first megabytes.
 */
const QUALITIES = [2, 5];

/** A layer is searched for known pieces only if they could make up this share of it. */
const KNOWN_SHARE_MIN = 0.02;

/**
 * Sends layers compressed, omitting the chunks that the manager already stores in the base
 * artifacts.
 */
export interface LayerPacker {
  send(blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void>;
}

/**
 * Fetches the manager's chunk index of these images or bundles, and creates a packer that uses it.
 * Returns `undefined` if the manager refuses. The layers can then be sent whole.
 * @param except - Layers to leave out of the index, because the new artifact contains them
 *   unchanged.
 */
export async function openPacker(
  { client, signal }: ShipContext,
  artifacts: readonly string[],
  except: readonly string[],
): Promise<LayerPacker | undefined> {
  const query = { bases: artifacts.slice(0, UPLOAD_BASES_MAX).join() };
  const index = new Map<string, number>();
  const late = AbortSignal.timeout(INDEX_TIMEOUT_MS);
  const options = { query, body: except, signal: AbortSignal.any([signal, late]) };
  try {
    await readIndex(client.stream(...requestTo(endpoints.getPieceIndex, options)), index);
  } catch (error) {
    if (isClientError(error) && error.code === "refused") return undefined;
    if (!late.aborted) throw error;
  }
  const now = (): number => performance.now();
  return {
    send: async ({ digest, size }, content) => {
      const isWorthSearching = index.size * PIECE_BYTES_MAX >= size * KNOWN_SHARE_MIN;
      const delta = encodeDelta(content, isWorthSearching ? index : new Map());
      await callEndpoint(client, endpoints.uploadPackedBlob, {
        params: { digest },
        query: { ...query, size },
        content: compressForLink(delta, { qualities: QUALITIES, now }),
        signal,
        timeoutMs: UPLOAD_TIMEOUT_MS,
      });
    },
  };
}
