import { storedImageName } from "@waggle/swarm-state";
import { ENGINE_WORK_TIMEOUT_MS } from "../../limits.ts";
import { ArtifactUpload } from "../artifact.ts";
import type { Shipment } from "../shipment.ts";
import type { Engine, EngineImage } from "./engines.ts";
import { SavedImage } from "./saved-image.ts";

const CONFIG_TYPE = "application/vnd.oci.image.config.v1+json";

/** A name for an image that Engines accept. */
export function repositoryOf(name: string): string {
  return (
    name
      .toLowerCase()
      .match(/[a-z\d]+(?:[._-][a-z\d]+)*/g)
      ?.join("-") ?? "image"
  );
}

/** Copies an image of an Engine to the managers' store, and returns its name there. An unchanged image is not read. */
export async function shipImage(
  shipment: Shipment,
  name: string,
  engine: Engine,
  image: EngineImage,
): Promise<string> {
  const { cache, signal } = shipment;
  const upload = new ArtifactUpload(shipment, name);
  const key = `image ${image.Id} ${image.Architecture}`;
  let manifest = cache.get(key);
  if (manifest === undefined || !(await upload.isStored(manifest.digest))) {
    const digests = image.RootFS.Layers ?? [];
    const saved = new SavedImage(shipment, upload, digests, await upload.missing(digests));
    const options = { signal, timeoutMs: ENGINE_WORK_TIMEOUT_MS };
    await saved.read(engine.api.stream("GET", `/images/${image.Id}/get`, options));
    const { config, layers } = saved.parts();
    manifest = await upload.finish({ mediaType: CONFIG_TYPE, content: config }, layers);
    cache.set(key, manifest);
  }
  return storedImageName(repositoryOf(name), manifest.digest);
}
