import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { onAbort } from "@waggle/client/internal";
import type { ShipContext } from "../artifacts/ship-context.ts";
import { encodeHeader } from "./credentials.ts";
import type { Engine, EngineImage } from "./engines.ts";
import type { ImageLayers } from "./image-layers.ts";

/**
 * Time for which the Engine's push of new layers may stand still. Afterwards, the deployment falls
 * back to `docker save`.
 */
const PUSH_TIMEOUT_MS = 60_000;

/**
 * Gets the new layers of an image without the cost of `docker save`, which packs all of them first.
 * The Engine pushes the image to a port of this process, top layers first, and is interrupted when
 * the missing ones have come.
 *
 * Never rejects. An Engine in a virtual machine cannot reach the port; the layers then stay
 * incomplete.
 */
export async function pushLayers(
  { signal }: ShipContext,
  { api }: Engine,
  image: EngineImage,
  layers: ImageLayers,
): Promise<void> {
  const over = new AbortController();
  const end = (): void => over.abort();
  const endIfComplete = (): void => {
    if (layers.isComplete()) end();
  };
  const timer = setTimeout(end, PUSH_TIMEOUT_MS);
  const stopListening = onAbort(signal, end);
  // Other users of the machine reach the port too, but do not know the name.
  const repository = `waggle-${randomUUID()}`;
  const receive = createReceiver(`/v2/${repository}/blobs/`, layers, () => timer.refresh());
  const requests: Promise<void>[] = [];
  const server = createServer((request, response) => {
    requests.push(receive(request, response).then(endIfComplete, end));
  });
  let name: string | undefined;
  try {
    await once(server.listen(0, "127.0.0.1"), "listening");
    name = `127.0.0.1:${(server.address() as AddressInfo).port}/${repository}`;
    await api.request("POST", `/images/${image.Id}/tag`, { query: { repo: name, tag: "latest" } });
    const options = { signal: over.signal, headers: { "x-registry-auth": encodeHeader({}) } };
    for await (const progress of api.stream("POST", `/images/${name}/push?tag=latest`, options)) {
      if (Buffer.from(progress).includes("Retrying in")) break;
    }
  } catch {
    // The caller sees what is missing.
  }
  clearTimeout(timer);
  stopListening();
  server.close().closeAllConnections();
  await Promise.all(requests);
  if (name !== undefined) await api.request("DELETE", `/images/${name}`).catch(() => undefined);
}

/** A minimal registry that receives the layers that an Engine pushes. */
function createReceiver(
  blobs: string,
  layers: ImageLayers,
  onProgress: () => void,
): (request: IncomingMessage, response: ServerResponse) => Promise<void> {
  const received = new Set<string>();
  async function* read(request: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of request) {
      onProgress();
      yield chunk;
    }
  }
  return async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
    const { method } = request;
    const location = `${blobs}uploads/${randomUUID()}`;
    if (!pathname.startsWith(blobs)) response.writeHead(pathname === "/v2/" ? 200 : 404);
    else if (method === "POST") response.writeHead(202, { location });
    else if (method === "PATCH" || method === "PUT") {
      const digest = searchParams.get("digest") ?? "";
      // The image store of containerd sends a whole blob with its digest. The classic store names
      // it in an empty request.
      const { size } = await layers.takeUnknown(
        read(request),
        digest === "" ? undefined : savedNameOf(digest),
        Number(request.headers["content-length"] ?? 0),
      );
      received.add(digest);
      const headers = { location, range: `0-${size}`, "docker-content-digest": digest };
      response.writeHead(method === "PUT" ? 201 : 202, headers);
    } else {
      const digest = pathname.slice(blobs.length);
      const isHere =
        received.has(digest) || layers.isStored(digest) || layers.isStoredAs(savedNameOf(digest));
      response.writeHead(isHere ? 200 : 404, { "content-length": 0 });
    }
    response.end();
  };
}

function savedNameOf(digest: string): string {
  return `blobs/${digest.replace(":", "/")}`;
}
