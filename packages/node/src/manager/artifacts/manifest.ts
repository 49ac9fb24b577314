import { buffer } from "node:stream/consumers";
import type { BlobReference } from "@waggle/swarm-state";
import { isDigest } from "@waggle/swarm-state/internal";
import * as z from "zod";
import { NodeError } from "../../base/errors.ts";
import type { BlobFiles } from "./blob-files.ts";
import { MANIFEST_BYTES_MAX } from "./limits.ts";

const descriptor = z.object({ digest: z.string().refine(isDigest), size: z.int().min(0) });
const manifestSchema = z.object({ config: descriptor, layers: z.array(descriptor) });

/**
 * The blobs of an uploaded manifest: itself first, and each one once.
 * @throws NodeError `invalid-argument` if it is no manifest, or one of the files is missing.
 */
export async function listUploadedBlobs(
  files: BlobFiles,
  digest: string,
): Promise<BlobReference[]> {
  const size = await files.sizeOf(digest);
  if (size === undefined) throw notUploaded(digest);
  const manifest = size > MANIFEST_BYTES_MAX ? undefined : parse(await readBlobText(files, digest));
  if (manifest === undefined) {
    if (await files.removeIfDamaged(digest)) throw notUploaded(digest);
    throw new NodeError("invalid-argument", `${digest} is not an OCI manifest. Nothing changed.`);
  }
  const blobs = new Map([[digest, { digest, size }]]);
  for (const blob of [manifest.config, ...manifest.layers]) {
    if (!(await files.has(blob))) {
      // Delete a truncated file. While it exists, clients consider the blob present and never
      // upload it again.
      await files.removeIfDamaged(blob.digest).catch(() => undefined);
      throw notUploaded(`${blob.digest} of ${blob.size} bytes`);
    }
    blobs.set(blob.digest, blob);
  }
  return [...blobs.values()];
}

async function readBlobText(files: BlobFiles, digest: string): Promise<string> {
  const { chunks } = await files.read(digest);
  return (await buffer(chunks)).toString();
}

function parse(text: string): z.output<typeof manifestSchema> | undefined {
  try {
    return manifestSchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

function notUploaded(blob: string): NodeError {
  return new NodeError(
    "invalid-argument",
    `this manager lacks the blob ${blob}. Nothing changed. Upload it to this manager first, for example by deploying again.`,
  );
}
