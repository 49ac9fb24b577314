import { isClientError } from "@waggle/client";
import { callEndpoint, endpoints, requestTo } from "@waggle/client/internal/endpoints";
import {
  compressForLink,
  coveredBytesOf,
  encodeDelta,
  packGzipLayer,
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
 * How managers answer a gzip stream that they cannot unpack, or a request that they do not know.
 */
const REFUSALS = [400, 403, 404, 405, 501];

/**
 * Sends layers compressed, omitting the chunks that the manager already stores in the base
 * artifacts.
 */
export interface LayerPacker {
  send(blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * Sends a layer while its gzip stream of `size` bytes arrives. Resolves to the blob that the
   * manager has made of it, or to `undefined` if the manager refuses such an upload.
   */
  sendGzip(size: number, gzip: AsyncIterable<Uint8Array>): Promise<BlobReference | undefined>;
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
  const knownBytes = coveredBytesOf(index);
  const isWorthSearching = (size: number): boolean => knownBytes >= size * KNOWN_SHARE_MIN;
  const pack = (size: number, content: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> => {
    const delta = encodeDelta(content, isWorthSearching(size) ? index : new Map());
    return compressForLink(delta, { qualities: QUALITIES, now });
  };
  const sending = { signal, timeoutMs: UPLOAD_TIMEOUT_MS };
  let isLinkSlow = false;
  return {
    send: async ({ digest, size }, content) => {
      await callEndpoint(client, endpoints.uploadPackedBlob, {
        ...sending,
        params: { digest },
        query: { ...query, size },
        content: pack(size, content),
      });
    },
    sendGzip: async (size, gzip) => {
      const content = packGzipLayer(gzip, {
        forwards: !isLinkSlow && !isWorthSearching(size),
        onSlowLink: () => (isLinkSlow = true),
        pack: (rest) => pack(size, rest),
        now,
      });
      try {
        const request = { ...sending, query, content };
        const stored = await callEndpoint(client, endpoints.uploadGzipLayer, request);
        return { digest: stored.Digest, size: stored.Size };
      } catch (error) {
        if (isClientError(error) && REFUSALS.includes(error.status)) return undefined;
        throw error;
      }
    },
  };
}
