import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { BUNDLE_MEDIA_TYPE } from "@waggle/swarm-state/internal";
import { type Header, pack } from "tar-stream";
import type { ArtifactSource } from "../../src/artifacts.ts";

export type Layer = readonly (Partial<Header> & { name: string; text?: string })[];

/** The managers' store, in memory. */
export class TestArtifacts implements ArtifactSource {
  readonly blobs = new Map<string, Buffer>();
  readonly fetched: string[] = [];

  /** Returns the digest of the bundle. */
  async add(...layers: readonly Layer[]): Promise<string> {
    const blobs = [];
    for (const layer of layers) {
      const archive = pack();
      for (const { text = "", ...header } of layer) {
        archive.entry({ mtime: new Date(0), ...header }, text);
      }
      archive.finalize();
      blobs.push(this.put(await buffer(archive as AsyncIterable<Buffer>)));
    }
    const manifest = { config: { mediaType: BUNDLE_MEDIA_TYPE }, layers: blobs };
    return this.put(Buffer.from(JSON.stringify(manifest))).digest;
  }

  put(bytes: Buffer): { digest: string; size: number } {
    const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
    this.blobs.set(digest, bytes);
    return { digest, size: bytes.length };
  }

  openBlob(_artifact: string, digest: string): Promise<AsyncIterable<Uint8Array>> {
    this.fetched.push(digest);
    const bytes = this.blobs.get(digest);
    if (bytes === undefined) return Promise.reject(new Error("no manager answers"));
    return Promise.resolve(Readable.from([bytes]));
  }
}
