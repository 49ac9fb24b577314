import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { extract } from "tar-stream";
import { type BlobReference, storedImageDigest, storedImageName } from "../artifacts/names.ts";
import type { ShipContext } from "../artifacts/ship-context.ts";
import { ArtifactUpload } from "../artifacts/upload.ts";
import { ENGINE_WORK_TIMEOUT_MS, PUSH_FROM_BYTES } from "../limits.ts";
import type { Engine, EngineImage } from "./engines.ts";
import { ImageLayers, LayerNotTaken } from "./image-layers.ts";
import { pushLayers } from "./push-layers.ts";

/**
 * The container settings of an image config. Engines add further fields, which differ between their
 * releases.
 */
const SETTINGS = [
  "User",
  "ExposedPorts",
  "Env",
  "Entrypoint",
  "Cmd",
  "Volumes",
  "WorkingDir",
  "Labels",
  "StopSignal",
  "Healthcheck",
  "Shell",
];

/** An Engine compresses what it pushes, which takes about this many times as long as saving it. */
const PUSH_COST = 8;

const CONFIG_TYPE = "application/vnd.oci.image.config.v1+json";

/** The media types of OCI and Docker for an image of one platform. */
const SINGLE_MANIFEST = /\.manifest\.v[12]\+json$/;

/** A name for an image that Engines accept. */
export function repositoryOf(name: string): string {
  return (
    name
      .toLowerCase()
      .match(/[a-z\d]+(?:[._-][a-z\d]+)*/g)
      ?.join("-") ?? "image"
  );
}

/**
 * Copies an image of an Engine to the managers' image store, and returns its name there. An
 * unchanged image is not read.
 */
export async function shipImage(
  shipment: ShipContext,
  name: string,
  engine: Engine,
  image: EngineImage,
): Promise<string> {
  const { upload, layers } = await shipLayers(shipment, name, engine, image);
  const config = { mediaType: CONFIG_TYPE, content: configOf(image) };
  const { digest } = await upload.finish(config, layers.descriptors());
  const reference = nameFor(digest, name, shipment.currentImages);
  shipment.onPlatforms?.(reference, [{ OS: image.Os, Architecture: image.Architecture }]);
  shipment.onConfig?.(reference, image.Config);
  return reference;
}

/** Uploads the layers that the manager lacks. A second call finds them there. */
export async function shipLayers(
  shipment: ShipContext,
  name: string,
  engine: Engine,
  image: EngineImage,
): Promise<{ upload: ArtifactUpload; layers: ImageLayers }> {
  const ids = image.RootFS.Layers ?? [];
  const running = [...new Set(shipment.currentImages)]
    .filter((each) => each.startsWith(storedImageName(repositoryOf(name), "")))
    .flatMap((each) => storedImageDigest(each) ?? []);
  const upload = new ArtifactUpload(shipment, { kind: "image", name, layers: ids, running });
  return shipment.locks.hold(ids, async (release) => {
    const layers = new ImageLayers(ids, upload, shipment.cache, release);
    // The export of an index may have the layers of other platforms, which nobody has searched for
    // secret files.
    if (SINGLE_MANIFEST.test(image.Descriptor?.mediaType ?? "")) layers.streamTo(upload);
    await layers.findStored();
    if (layers.isLacking()) upload.expect(image.Size - layers.storedBytes());
    await exportLayers(shipment, engine, image, layers);
    return { upload, layers };
  });
}

/** Passes the layers that are not stored from the Engine to `layers`. */
export async function exportLayers(
  shipment: ShipContext,
  engine: Engine,
  image: EngineImage,
  layers: ImageLayers,
): Promise<void> {
  const storedBytes = layers.storedBytes();
  const isSmallChange =
    storedBytes > Math.max(PUSH_FROM_BYTES, (image.Size - storedBytes) * PUSH_COST);
  // Removing the tag of the push would delete an image that has no other.
  const mayPush = engine.mayShareLoopback && (image.RepoTags ?? []).length > 0;
  if (!layers.isComplete() && isSmallChange && mayPush) {
    await pushLayers(shipment, engine, image, layers);
  }
  if (layers.isComplete()) return;
  await saveLayers(shipment, engine, image, layers).catch((error: unknown) => {
    if (!(error instanceof LayerNotTaken)) throw error;
    return saveLayers(shipment, engine, image, layers);
  });
}

/**
 * Names a stored image. One that is already running keeps its name. The name derives from the first
 * service that uses the image, so a new first service would otherwise restart all the others.
 */
export function nameFor(digest: string, name: string, current: readonly string[] = []): string {
  const own = storedImageName(repositoryOf(name), digest);
  if (current.includes(own)) return own;
  return current.find((image) => storedImageDigest(image) === digest) ?? own;
}

/**
 * Reconstructs the image config, since reading the original would need an export. Omits the
 * history, which contains the values of build arguments.
 */
function configOf(image: EngineImage): Buffer {
  const settings = SETTINGS.map((key) => [key, image.Config?.[key] ?? ""] as const);
  const config = {
    architecture: image.Architecture,
    variant: image.Variant,
    os: image.Os,
    created: image.Created === "" ? undefined : image.Created,
    config: Object.fromEntries(settings.filter(([, value]) => Object.keys(value).length > 0)),
    rootfs: { type: "layers", diff_ids: image.RootFS.Layers ?? [] },
  };
  return Buffer.from(JSON.stringify(config));
}

/**
 * Where the layouts of `docker save` have their layers. The name of each follows from its content.
 */
const MAY_BE_LAYER = /^(?:blobs\/sha256\/[\da-f]{64}|[\da-f]{64}(?:\/layer)?\.tar)$/;

/**
 * Reads the archive of `docker save` until it has had all layers. Its list of contents comes last,
 * so they are recognised by their digests.
 */
async function saveLayers(
  { signal }: ShipContext,
  { api }: Engine,
  image: EngineImage,
  layers: ImageLayers,
): Promise<void> {
  const options = { signal, timeoutMs: ENGINE_WORK_TIMEOUT_MS };
  const archive = api.stream("GET", `/images/${image.Id}/get`, options);
  const source = Readable.from(archive, { objectMode: false });
  const parser = extract();
  source.on("error", (error) => parser.destroy(error)).pipe(parser);
  const withZstd = new Map<string, BlobReference>();
  const take = async (
    name: string,
    size: number,
    content: AsyncIterable<Buffer>,
  ): Promise<void> => {
    // The old layout has no digests in its names.
    const bySize = name.endsWith("/layer.tar") ? layers.idBySize(size) : undefined;
    const digest = bySize ?? name.replace("blobs/sha256/", "sha256:");
    if (layers.ids.includes(digest)) return layers.takePlain({ digest, size }, () => content);
    if (layers.isStoredAs(name)) return;
    const { isZstd, ...blob } = await layers.takeUnknown(content, name, size);
    if (isZstd) withZstd.set(name, blob);
  };
  let names: readonly string[] = [];
  try {
    for await (const entry of parser) {
      const { name, size, type } = entry.header;
      const content = entry as AsyncIterable<Buffer>;
      if (name === "manifest.json") {
        names = ((await json(content)) as { Layers: string[] }[] | null)?.[0]?.Layers ?? [];
      } else if (type === "file" && MAY_BE_LAYER.test(name)) await take(name, size, content);
      if (layers.isComplete()) return;
      entry.resume();
    }
  } finally {
    source.destroy();
  }
  for (const [index, id] of layers.ids.entries()) {
    const blob = withZstd.get(names[index] ?? "");
    if (blob !== undefined) layers.record(id, blob);
  }
}
