import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { finished, pipeline } from "node:stream/promises";
import type { ArtifactSource } from "../../artifacts.ts";
import { at, listAt, numberAt, textAt } from "../../base/json.ts";

const MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json";
const ROUTE = /^\/v2\/.+\/(manifests|blobs)\/(sha256:[0-9a-f]{64})$/;

/** A read-only registry with one image. */
export interface LoopbackRegistry {
  /** `127.0.0.1:PORT` */
  readonly host: string;
  /**
   * The header `X-Registry-Auth`. Every user of the machine reaches loopback, so there is a random
   * password.
   */
  readonly registryAuth: string;
  /**
   * Why a blob could not be passed on, if that has happened. The Engine sees only a broken
   * connection.
   */
  readonly failure: () => unknown;
  /** Reads the sent blobs again and verifies their digests. @throws the errors of `source`. */
  checkSent(): Promise<void>;
  close(): void;
}

/**
 * Serves a stored image to the Engine, which then asks only for the layers that it lacks.
 * @throws the errors of `source`.
 */
export async function openLoopbackRegistry(
  source: ArtifactSource,
  digest: string,
  signal: AbortSignal,
): Promise<LoopbackRegistry> {
  const manifest = await buffer(await source.openBlob(digest, digest, signal));
  const json: unknown = JSON.parse(manifest.toString());
  const blobs = [at(json, "config"), ...listAt(json, "layers")];
  const sizes = new Map(blobs.map((blob) => [textAt(blob, "digest"), numberAt(blob, "size")]));
  const login = { username: "waggle", password: randomBytes(24).toString("hex") };
  const expected = hashOf(`Basic ${btoa(`${login.username}:${login.password}`)}`);
  const sent = new Set<string>();
  let failure: unknown;

  async function handleRequest(
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<unknown> {
    const { method, url = "", headers } = request;
    if (!timingSafeEqual(hashOf(headers.authorization ?? ""), expected)) {
      return response.writeHead(401, { "www-authenticate": 'Basic realm="waggle"' }).end();
    }
    if (method !== "GET" && method !== "HEAD") return response.writeHead(405).end();
    const [, kind, wanted = ""] = ROUTE.exec(url) ?? [];
    const isManifest = wanted === digest;
    const size = isManifest ? manifest.length : kind === "blobs" ? sizes.get(wanted) : undefined;
    if (size === undefined) return response.writeHead(url === "/v2/" ? 200 : 404).end();
    const type = textAt(json, "mediaType") || MANIFEST_TYPE;
    response.writeHead(200, {
      "content-type": isManifest ? type : "application/octet-stream",
      "content-length": size,
      "docker-content-digest": wanted,
    });
    if (method === "HEAD" || isManifest) return response.end(manifest);
    // The blob may wait behind others for longer than the Engine waits for a response.
    response.flushHeaders();
    const closed = new AbortController();
    response.once("close", () => closed.abort());
    sent.add(wanted);
    // The Engine verifies the digest.
    const options = { readerChecks: true, size };
    return pipeline(await source.openBlob(digest, wanted, closed.signal, options), response);
  }

  const server = createServer((request, response) => {
    response.setHeader("docker-distribution-api-version", "registry/2.0");
    handleRequest(request, response).catch((error: unknown) => {
      // An Engine that has hung up, as it does on a full disk, reports its own reason.
      const hasEngineLeft = response.destroyed && !response.errored;
      if (!hasEngineLeft) failure ??= error;
      response.destroy();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const auth = btoa(JSON.stringify({ ...login, serveraddress: host }));
  return {
    host,
    // Engines expect URL-safe base64 with padding.
    registryAuth: auth.replaceAll("+", "-").replaceAll("/", "_"),
    failure: () => failure,
    checkSent: async () => {
      for (const blob of sent) {
        await finished(Readable.from(await source.openBlob(digest, blob, signal)).resume());
      }
    },
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

function hashOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
