import { STORED_IMAGE_HOST, storedImageDigest } from "@waggle/swarm-state/internal";
import type { ArtifactSource } from "../../artifacts.ts";
import { ExecutorError, textOf } from "../../errors.ts";
import type { EngineContext } from "../engine/client.ts";
import { listAt, textAt } from "../engine/json.ts";
import { STORED_IMAGE_KEEP_MS } from "../limits.ts";
import { imagePath, parseImageName } from "./image-name.ts";
import { pullImage, type PullOptions } from "./pull-image.ts";

/** The errors for a damaged blob, in the classic image store and in that of containerd. */
const DIGEST_MISMATCH = /verification failed for digest|unexpected commit digest/;

export interface StoredImagesOptions extends EngineContext {
  readonly artifacts?: ArtifactSource | undefined;
}

/**
 * The name of an image in the Engine. A stored image has its digest as a tag there: the Engine knows a digest only
 * together with the registry's port, which changes.
 */
export function engineImageName(image: string): string {
  const digest = storedImageDigest(image);
  if (digest === undefined) return image;
  return `${parseImageName(image)?.repository}:${digest.slice("sha256:".length)}`;
}

/** The Engine's copies of the images that the managers store. */
export class StoredImages {
  readonly #options: StoredImagesOptions;
  /** By name in the Engine. A restart begins these times anew. */
  #unusedSinceMs = new Map<string, number>();

  constructor(options: StoredImagesOptions) {
    this.#options = options;
  }

  /** Keeps the image for another day. */
  use(image: string): void {
    this.#unusedSinceMs.delete(engineImageName(image));
  }

  /** Gives the image the name {@link engineImageName}. @throws EngineError, ExecutorError. */
  async pull(options: Pick<PullOptions, "name" | "signal" | "report">): Promise<void> {
    const { engine, clock, artifacts } = this.#options;
    const { repository, tag: digest } = options.name;
    if (artifacts === undefined)
      throw new ExecutorError("image-unavailable", "this node cannot fetch images from managers");
    const { openLoopbackRegistry } = await import("./loopback-registry.ts");
    const registry = await openLoopbackRegistry(artifacts, digest, options.signal).catch(notSent);
    const name = {
      ...options.name,
      repository: repository.replace(STORED_IMAGE_HOST, registry.host),
    };
    try {
      await pullImage({ ...options, engine, clock, name, registryAuth: registry.registryAuth });
    } catch (error) {
      const failure = registry.failure();
      if (failure !== undefined) notSent(failure);
      if (!DIGEST_MISMATCH.test(textOf(error))) throw error;
      await registry.checkSent().catch(notSent);
      // No damage was found: the second read may have used another manager. The task tries again.
      notSent(error);
    } finally {
      registry.close();
    }
    const pulled = imagePath(`${name.repository}@${digest}`);
    const query = { repo: repository, tag: digest.slice("sha256:".length) };
    await engine.call("POST", `${pulled}/tag`, { query });
    // This removes only the name with the port.
    await engine.call("DELETE", pulled).catch(() => undefined);
  }

  /** Removes those that no container has used for a day. @throws EngineError. */
  async removeUnused(): Promise<void> {
    const { engine, clock } = this.#options;
    const images = listAt(await engine.call("GET", "/images/json"));
    const containers = listAt(await engine.call("GET", "/containers/json", { query: { all: 1 } }));
    const used = new Set(containers.map((container) => textAt(container, "ImageID")));
    const names = images
      .filter((image) => !used.has(textAt(image, "Id")))
      .flatMap((image) => listAt(image, "RepoTags").map(String))
      .filter((name) => name.startsWith(`${STORED_IMAGE_HOST}/`));
    const nowMs = clock.now();
    this.#unusedSinceMs = new Map(
      names.map((name) => [name, this.#unusedSinceMs.get(name) ?? nowMs]),
    );
    for (const [name, sinceMs] of this.#unusedSinceMs) {
      // The Engine refuses if a container has just been created.
      if (nowMs - sinceMs >= STORED_IMAGE_KEEP_MS)
        await engine.call("DELETE", imagePath(name)).catch(() => undefined);
    }
  }
}

function notSent(cause: unknown): never {
  const message = `cannot get the image from the managers: ${textOf(cause)}`;
  throw new ExecutorError("temporary", message, { cause });
}
