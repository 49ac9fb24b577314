import { pipeline } from "node:stream/promises";
import { endpoints } from "@waggle/client/internal/endpoints";
import { isDigest } from "@waggle/swarm-state/internal";
import { isRestricted, requireAccess } from "../access/access.ts";
import { recordRequest } from "../control/audit.ts";
import { requireControl } from "../control/control.ts";
import { requireEngine } from "../engine/forward.ts";
import { EngineApiError, unimplemented } from "../errors.ts";
import { limitIdleUpload, readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { empty, type Exchange, json } from "../http/exchange.ts";
import { REMEMBERED_UPLOADS_MAX, UPLOAD_BASES_MAX, UPLOAD_IDLE_MS_MAX } from "../limits.ts";
import type { ArtifactsPort, UploadBases } from "../ports.ts";
import type { Router } from "../server/router.ts";

/** An image name with a digest. The pattern prevents path traversal in the Engine's API. */
const PINNED_IMAGE = /^\w[\w.:-]*(?:\/\w[\w.:-]*)*@sha256:[\da-f]{64}$/;

/** The managers' image and bundle store. Not part of Docker's API. */
export function addArtifactHandlers(router: Router): void {
  router.serve(endpoints.findMissingBlobs, "deploy", async (exchange) => {
    const digests = await readDigests(exchange);
    return json(await storeOf(exchange).missing(digests));
  });
  router.serve(endpoints.getPieceIndex, "deploy", async (exchange) => {
    const except = await readDigests(exchange);
    const index = (await loadUploadBases(exchange)).index(except);
    exchange.response.writeHead(200, { "content-type": "application/octet-stream" });
    await pipeline(index, exchange.response).catch(() => undefined);
    return { type: "handled" };
  });
  router.serve(endpoints.uploadPackedBlob, "deploy", async (exchange) => {
    await upload(exchange, await loadUploadBases(exchange));
    return empty(201);
  });
  router.serve(endpoints.uploadGzipLayer, "deploy", async (exchange) => {
    const [store, bases] = [storeOf(exchange), await allowedBases(exchange)];
    const blob = await store.uploadLayer?.(bodyOf(exchange), bases);
    if (blob === undefined) throw unimplemented("this node takes no packed uploads");
    return json({ Digest: blob.digest, Size: blob.size });
  });
  // Records who uploaded which blob. Knowing a digest proves nothing, since every user can read
  // those of running images. Only uploading the manifest proves that a user has the image.
  const uploads = new Set<string>();
  const keyOf = ({ caller, params }: Exchange): string => `${caller?.name} ${params["digest"]}`;
  router.serve(endpoints.uploadBlob, "deploy", async (exchange) => {
    await upload(exchange);
    if (isRestricted(exchange.caller)) uploads.add(keyOf(exchange));
    const [oldest = ""] = uploads;
    if (uploads.size > REMEMBERED_UPLOADS_MAX) uploads.delete(oldest);
    return empty(201);
  });
  router.serve(endpoints.createArtifact, "deploy", async (exchange) => {
    const { caller, ports, params } = exchange;
    const digest = digestOf(params.digest);
    if (!uploads.has(keyOf(exchange))) {
      requireAccess(
        caller,
        "admin",
        "store an image or bundle without uploading its manifest to this manager",
      );
    }
    recordRequest(exchange);
    await storeOf(exchange).create(digest);
    if (isRestricted(caller)) await requireControl(ports).shareArtifact({ digest });
    return empty(201);
  });
  router.serve(endpoints.keepArtifact, "deploy", async (exchange) => {
    const { caller, ports, params } = exchange;
    const digest = digestOf(params.digest);
    const mayUse = !isRestricted(caller) || (await requireControl(ports).keepArtifact({ digest }));
    return json(mayUse && (await storeOf(exchange).has(digest)));
  });
  router.serve(endpoints.copyImage, "admin", copy);
}

/** Copies an image from its registry to the store. */
async function copy(exchange: ExchangeFor<"copyImage">): Promise<ReplyFor<"copyImage">> {
  const { ports, query, request, response } = exchange;
  const image = query.get("image") ?? "";
  if (!PINNED_IMAGE.test(image)) {
    throw new EngineApiError(400, "image must be the name of an image with a digest");
  }
  const [store, engine] = [storeOf(exchange), requireEngine(ports)];
  const stop = new AbortController();
  response.on("close", () => stop.abort());
  const [registryAuth = ""] = request.headersDistinct["x-registry-auth"] ?? [];
  const { copyImage } = await import("../engine/copy-image.ts");
  const made = await copyImage({ engine, store, image, registryAuth, signal: stop.signal });
  return json({ Image: made.image, Digest: made.digest, Architecture: made.architecture });
}

/**
 * Returns the base artifacts for a delta upload. An upload could reveal their content, so a user
 * gets only those that the user may run.
 */
async function allowedBases({ caller, ports, query }: Exchange): Promise<string[]> {
  const named = (query.get("bases") ?? "").split(",").filter(Boolean).map(digestOf);
  if (named.length > UPLOAD_BASES_MAX) {
    throw new EngineApiError(400, `an upload can have at most ${UPLOAD_BASES_MAX} bases`);
  }
  const allowed = [];
  for (const digest of named) {
    if (!isRestricted(caller) || (await requireControl(ports).keepArtifact({ digest }))) {
      allowed.push(digest);
    }
  }
  return allowed;
}

async function loadUploadBases(exchange: Exchange): Promise<UploadBases> {
  const allowed = await allowedBases(exchange);
  const bases = storeOf(exchange).basesOf?.(allowed);
  if (bases === undefined) throw unimplemented("this node takes no packed uploads");
  return bases;
}

async function upload(exchange: Exchange, bases?: UploadBases): Promise<void> {
  const { params, query } = exchange;
  const store = storeOf(exchange);
  const size = query.get("size") ?? "";
  if (!/^\d{1,15}$/.test(size)) throw new EngineApiError(400, "size must be a number of bytes");
  const blob = { digest: digestOf(params["digest"]), size: Number(size) };
  const body = bodyOf(exchange);
  await store.upload(blob, bases?.unpack(body) ?? body, bases);
}

function bodyOf({ request }: Exchange): AsyncIterable<Uint8Array> {
  // An upload reserves disk space, so a stalled one must time out.
  limitIdleUpload(request, UPLOAD_IDLE_MS_MAX);
  return request.iterator({ destroyOnReturn: false });
}

async function readDigests({ request }: Exchange): Promise<string[]> {
  const digests = await readJson(request);
  if (Array.isArray(digests)) return digests.map(digestOf);
  throw new EngineApiError(400, "the body must be a list of digests");
}

function storeOf({ ports }: Exchange): ArtifactsPort {
  requireControl(ports);
  const store = ports.artifacts?.();
  if (store === undefined) throw unimplemented("this node cannot store images and bundles");
  return store;
}

function digestOf(value: unknown): string {
  if (typeof value === "string" && isDigest(value)) return value;
  throw new EngineApiError(400, 'a digest must be "sha256:" and 64 hexadecimal digits');
}
