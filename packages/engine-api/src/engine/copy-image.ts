// The manager's Engine pulls an image as the nodes would, with their certificates and proxies. Its
// export goes to the store.
import type { IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { measureBlob } from "@waggle/client/internal";
import type { BlobReference, ImageCopy } from "@waggle/swarm-state";
import { IMAGE_MARKER_REPOSITORIES, isDigest } from "@waggle/swarm-state/internal";
import { extract } from "tar-stream";
import { EngineApiError } from "../errors.ts";
import { IMAGE_COPY_SILENCE_MS_MAX } from "../limits.ts";
import type { ArtifactsPort, LocalEngine } from "../ports.ts";
import { queryEngine, readResponseText } from "./query-engine.ts";
import { requestHeaders } from "./headers.ts";
import { awaitResponse, requestEngine } from "./request-engine.ts";

const OCI = "application/vnd.oci.image";

/** The options of {@link copyImage}. */
export interface CopyImageOptions {
  readonly engine: LocalEngine;
  readonly store: ArtifactsPort;
  /** A valid name with a digest. */
  readonly image: string;
  /** The value of the `X-Registry-Auth` header. */
  readonly registryAuth: string;
  readonly signal: AbortSignal;
}

interface EngineImage {
  readonly Architecture: string;
  readonly RootFS: { readonly Layers?: readonly string[] };
}

/** Stores the image as an artifact. */
export async function copyImage(options: CopyImageOptions): Promise<ImageCopy> {
  const { engine, image } = options;
  const ports = { engine: () => engine };
  const tag = image.replace(/.*:/, "");
  const has = async (name: string): Promise<boolean> =>
    (await queryEngine(ports, { path: `/images/${name}/json` })) !== undefined;
  // A failed copy leaves the image with the `pulled` marker tag. Without that tag, an existing
  // image is the user's, and gets no marker.
  const isUserImage =
    (await has(image)) && !(await has(`${IMAGE_MARKER_REPOSITORIES.pulled}:${tag}`));
  await pull(options);
  let mark = IMAGE_MARKER_REPOSITORIES.pulled;
  try {
    const answer = await send(options, "GET", `/images/${image}/json`);
    const found = JSON.parse(await readResponseText(answer.setEncoding("utf8"))) as EngineImage;
    if (!found.Architecture) throwIncompleteExport();
    const digest = await storeExport(options, found);
    mark = IMAGE_MARKER_REPOSITORIES.copied;
    return { image, digest, architecture: found.Architecture };
  } finally {
    const path = `/images/${image}/tag?repo=${mark}&tag=${tag}`;
    if (!isUserImage) await queryEngine(ports, { method: "POST", path });
  }
}

async function pull(options: CopyImageOptions): Promise<void> {
  const path = `/images/create?fromImage=${encodeURIComponent(options.image)}`;
  const input = await send(options, "POST", path, { "x-registry-auth": options.registryAuth });
  for await (const line of createInterface({ input, crlfDelay: Infinity })) {
    const { error } = JSON.parse(line || "{}") as { error?: string };
    if (error !== undefined) throw new EngineApiError(500, error);
  }
}

/** Uploads the image's blobs to the image store, and returns the manifest digest. */
async function storeExport(options: CopyImageOptions, { RootFS }: EngineImage): Promise<string> {
  const { store } = options;
  const files = new Map<string, BlobReference>();
  const links = new Map<string, string>();
  let listed: { Config: string; Layers: string[] } | undefined;
  const upload = async (blob: BlobReference, content: AsyncIterable<Uint8Array>): Promise<void> => {
    if ((await store.missing([blob.digest])).length > 0) await store.upload(blob, content);
  };
  for await (const { name, size, linkname, content } of readImageExport(options)) {
    const digest = name.replace("blobs/sha256/", "sha256:");
    if (name === "manifest.json") {
      [listed] = JSON.parse(await readResponseText(textOf(content))) as [typeof listed];
    } else if (linkname) links.set(name, linkname.replace("../", ""));
    else if (isDigest(digest)) {
      files.set(name, { digest, size });
      await upload({ digest, size }, content);
    } else files.set(name, await measureBlob(content));
  }
  const [config, ...layers] = [listed?.Config ?? "", ...(listed?.Layers ?? [])].map(
    (name) => files.get(links.get(name) ?? name) ?? throwIncompleteExport(),
  );
  if (layers.length !== (RootFS.Layers ?? []).length) throwIncompleteExport();
  // Before Docker Engine 25, file names in an export contain no digests. An upload needs its digest
  // in advance, so the first export computes the digests and a second one supplies the data.
  const missing = new Set(
    await store.missing([config ?? throwIncompleteExport(), ...layers].map(({ digest }) => digest)),
  );
  for await (const { name, content } of missing.size === 0 ? [] : readImageExport(options)) {
    const blob = files.get(name);
    if (blob !== undefined && missing.delete(blob.digest)) await store.upload(blob, content);
  }
  // Engines recognise the kind of compression by the content.
  const typeOf = ({ digest }: BlobReference): string =>
    `${OCI}.layer.v1.tar${RootFS.Layers?.includes(digest) === true ? "" : "+gzip"}`;
  const bytes = Buffer.from(
    JSON.stringify({
      schemaVersion: 2,
      mediaType: `${OCI}.manifest.v1+json`,
      config: { mediaType: `${OCI}.config.v1+json`, ...config },
      layers: layers.map((layer) => ({ mediaType: typeOf(layer), ...layer })),
    }),
  );
  const manifest = await measureBlob([bytes]);
  await upload(manifest, Readable.from([bytes]));
  await store.create(manifest.digest);
  return manifest.digest;
}

interface ExportedFile {
  readonly name: string;
  readonly size: number;
  readonly linkname?: string | null | undefined;
  readonly content: AsyncIterable<Buffer>;
}

/** The files of `docker save`. Content that the caller does not read is skipped. */
async function* readImageExport(options: CopyImageOptions): AsyncGenerator<ExportedFile> {
  const answer = await send(options, "GET", `/images/${options.image}/get`);
  const parser = extract();
  answer.on("error", (error) => parser.destroy(error)).pipe(parser);
  try {
    for await (const entry of parser) {
      yield { ...entry.header, content: entry as AsyncIterable<Buffer> };
      entry.resume();
    }
  } finally {
    answer.destroy();
  }
}

function textOf(content: AsyncIterable<Buffer>): Readable {
  return Readable.from(content, { objectMode: false }).setEncoding("utf8");
}

function throwIncompleteExport(): never {
  throw new EngineApiError(500, "the Docker Engine has exported only a part of the image");
}

/**
 * Sends a request to the Engine.
 *
 * @throws EngineApiError 500 with the Engine's message, unless the status is 200.
 */
async function send(
  { engine, signal }: CopyImageOptions,
  method: string,
  path: string,
  headers: Readonly<Record<string, string>> = {},
): Promise<IncomingMessage> {
  const sent = requestEngine(engine, {
    method,
    path,
    signal,
    headers: { ...requestHeaders(), ...headers },
  });
  sent.setTimeout(IMAGE_COPY_SILENCE_MS_MAX, () =>
    sent.destroy(new Error("the Docker Engine has sent nothing for too long")),
  );
  const answer = await awaitResponse(sent.end());
  if (answer.statusCode === 200) return answer;
  const { message } = JSON.parse(await readResponseText(answer.setEncoding("utf8"))) as {
    message: string;
  };
  throw new EngineApiError(500, message);
}
