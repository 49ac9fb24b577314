import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { type ArtifactSource, ExecutorError } from "@waggle/swarm-agent";
import type { BlobReference } from "@waggle/swarm-state";
import { messageOf } from "../base/errors.ts";

/**
 * Reads an image or bundle as an executor does, and discards it.
 * @throws ExecutorError `temporary` if it is not delivered, `start-failed` if a layer is wrong.
 */
export async function downloadArtifact(
  source: ArtifactSource | undefined,
  artifact: string,
  signal: AbortSignal,
  onProgress?: () => void,
): Promise<void> {
  const wrong: string[] = [];
  const unwatch = onProgress && source?.watchProgress?.(onProgress);
  try {
    if (source === undefined) throw new Error("this node has no source of artifacts");
    const manifest = await buffer(await source.openBlob(artifact, artifact, signal));
    const { layers } = JSON.parse(manifest.toString()) as { layers: BlobReference[] };
    for (const { digest, size } of layers) {
      const hash = createHash("sha256");
      for await (const chunk of await source.openBlob(artifact, digest, signal, { size })) {
        hash.update(chunk);
      }
      if (`sha256:${hash.digest("hex")}` !== digest) wrong.push(digest);
    }
  } catch (cause) {
    throw new ExecutorError("temporary", messageOf(cause), { cause });
  } finally {
    unwatch?.();
  }
  if (wrong.length > 0) {
    throw new ExecutorError("start-failed", `simulated: wrong content in ${wrong.join(", ")}`);
  }
}
