import {
  IMAGE_MARKER_REPOSITORIES,
  STORED_IMAGE_HOST,
  storedImageDigest,
} from "@waggle/swarm-state/internal";
import type { ArtifactSource } from "../../artifacts.ts";
import { listAt, textAt } from "../../base/json.ts";
import { ExecutorError, failAs, textOf } from "../../errors.ts";
import type { EngineContext } from "../engine/client.ts";
import { STORED_IMAGE_KEEP_MS } from "../limits.ts";
import { imagePath, parseImageName } from "./image-name.ts";
import { pullImage, type PullOptions } from "./pull-image.ts";

/** The errors for a damaged blob, in the classic image store and in that of containerd. */
const DIGEST_MISMATCH = /verification failed for digest|unexpected commit digest/;

const throwFetchError = failAs("temporary", "cannot get the image from the managers");

export interface StoredImagesOptions extends EngineContext {
  readonly artifacts?: ArtifactSource | undefined;
}

/**
 * The name of an image in the Engine. A stored image has its digest as a tag there: the Engine
 * knows a digest only together with the registry's port, which changes.
 */
export function engineImageName(image: string): string {
  const digest = storedImageDigest(image);
  if (digest === undefined) return image;
  return `${parseImageName(image)?.repository}:${digest.slice("sha256:".length)}`;
}

/**
 * Pulls images from the managers' image store, and garbage-collects them, along with built images
 * and registry images that carry a marker tag.
 */
export class StoredImages {
  readonly #options: StoredImagesOptions;
  /** When each image became unused, by its name in the Engine. Reset by a restart. */
  #unusedSinceMs = new Map<string, number>();

  constructor(options: StoredImagesOptions) {
    this.#options = options;
  }

  /** Keeps the image for another day. */
  use(image: string): void {
    this.#unusedSinceMs.delete(engineImageName(image));
    const [, digest] = image.split("@sha256:");
    for (const mark of Object.values(IMAGE_MARKER_REPOSITORIES)) {
      this.#unusedSinceMs.delete(`${mark}:${digest}`);
    }
  }

  /**
   * Pulls an image from the managers, and tags it as {@link engineImageName}.
   * @throws EngineError, ExecutorError.
   */
  async pull(options: Pick<PullOptions, "name" | "signal" | "report">): Promise<void> {
    const { engine, clock, artifacts } = this.#options;
    const { repository, tag: digest } = options.name;
    if (artifacts === undefined) {
      throw new ExecutorError("image-unavailable", "this node cannot fetch images from managers");
    }
    const { openLoopbackRegistry } = await import("./loopback-registry.ts");
    const registry = await openLoopbackRegistry(artifacts, digest, options.signal).catch(
      throwFetchError,
    );
    const name = {
      ...options.name,
      repository: repository.replace(STORED_IMAGE_HOST, registry.host),
    };
    try {
      const { registryAuth } = registry;
      await pullImage({ ...options, engine, clock, name, registryAuth, source: artifacts });
    } catch (error) {
      const failure = registry.failure();
      if (failure !== undefined) throwFetchError(failure);
      // eslint-disable-next-line waggle/codes -- This is a text of the Docker Engine.
      if (!DIGEST_MISMATCH.test(textOf(error))) throw error;
      await registry.checkSent().catch(throwFetchError);
      // No damage was found: the second read may have used another manager. The task tries again.
      throwFetchError(error);
    } finally {
      registry.close();
    }
    const pulled = imagePath(`${name.repository}@${digest}`);
    const query = { repo: repository, tag: digest.slice("sha256:".length) };
    await engine.call("POST", `${pulled}/tag`, { query });
    // This removes only the name with the port.
    await engine.call("DELETE", pulled).catch(() => undefined);
  }

  /**
   * Removes the images that no container has used for a day, unless a user has given them a name.
   * @throws EngineError.
   */
  async removeUnused(): Promise<void> {
    const { engine, clock } = this.#options;
    const images = listAt(await engine.call("GET", "/images/json"));
    const containers = listAt(await engine.call("GET", "/containers/json", { query: { all: 1 } }));
    const used = new Set(containers.map((container) => textAt(container, "ImageID")));
    const unused = new Map(
      images
        .filter((image) => !used.has(textAt(image, "Id")) && tagsOf(image).every(isOwn))
        .flatMap((image) => tagsOf(image).map((name) => [name, image] as const)),
    );
    const nowMs = clock.now();
    this.#unusedSinceMs = new Map(
      Array.from(unused.keys(), (name) => [name, this.#unusedSinceMs.get(name) ?? nowMs]),
    );
    for (const [name, sinceMs] of this.#unusedSinceMs) {
      if (nowMs - sinceMs < STORED_IMAGE_KEEP_MS) continue;
      // After a refusal, the next attempt is a day later.
      await this.#remove(name, unused.get(name)).catch(() => this.#unusedSinceMs.delete(name));
    }
  }

  /**
   * @throws EngineError if a container has just been created, or if a rollback could not get the
   *   image again.
   */
  async #remove(name: string, image: unknown): Promise<void> {
    const { engine } = this.#options;
    const { repository, tag } = parseImageName(name) ?? {};
    // The image store of containerd has only one of the names in `RepoDigests`, and all in
    // `RepoTags`.
    const inRegistry = [...new Set([...listAt(image, "RepoDigests"), ...listAt(image, "RepoTags")])]
      .map(String)
      .filter((each) => !isOwn(each) && each.endsWith(`@sha256:${tag}`));
    const { pulled, copied } = IMAGE_MARKER_REPOSITORIES;
    if (repository === pulled) {
      for (const each of inRegistry) await engine.call("GET", `/distribution/${each}/json`);
    }
    // A task may have asked for the image meanwhile.
    if (!this.#unusedSinceMs.has(name)) return;
    const names = repository === pulled || repository === copied ? [...inRegistry, name] : [name];
    for (const each of names) await engine.call("DELETE", imagePath(each));
  }
}

/** An image's tags, without the digest references that containerd's image store also lists. */
function tagsOf(image: unknown): string[] {
  return listAt(image, "RepoTags")
    .map(String)
    .filter((name) => !name.includes("@"));
}

function isOwn(name: string): boolean {
  return name.startsWith(`${STORED_IMAGE_HOST}/`);
}
