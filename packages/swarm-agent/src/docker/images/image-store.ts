import type { ImageRequest, Task } from "@waggle/swarm-state";
import {
  IMAGE_MARKER_REPOSITORIES,
  imageCopyOf,
  imageRequestOf,
  orAborted,
  storedImageDigest,
  storedImageName,
} from "@waggle/swarm-state/internal";
import { listAt, textAt } from "../../base/json.ts";
import { ExecutorError, textOf } from "../../errors.ts";
import type { AgentLogger } from "../../events.ts";
import type { StepOptions } from "../../executor.ts";
import { EngineError, toStepError } from "../engine/errors.ts";
import { type ImageName, imagePath, parseImageName } from "./image-name.ts";
import { pullImage, type PullOptions } from "./pull-image.ts";
import { engineImageName, StoredImages, type StoredImagesOptions } from "./stored-images.ts";

/**
 * Minimum age of unused images that are removed when the disk is full: one day. Only with the
 * option `pruneImages`.
 */
const PRUNE_AGE_HOURS = 24;

export type ImageStoreOptions = StoredImagesOptions & { readonly logger: AgentLogger };

interface WantedImage {
  readonly image: string;
  /** The header `X-Registry-Auth`. Empty: none. */
  readonly registryAuth: string;
  /** One of `IMAGE_MARKER_REPOSITORIES`. Only for Compose services. */
  readonly mark?: string;
}

interface Pull {
  readonly done: Promise<void>;
  readonly listeners: Set<(text: string) => void>;
}

/** The images of the Engine. */
export class ImageStore {
  readonly stored: StoredImages;
  readonly #options: ImageStoreOptions;
  /** By image and credentials, so that no task uses the credentials of another one. */
  readonly #pulls = new Map<string, Pull>();
  #closed = new AbortController();

  constructor(options: ImageStoreOptions) {
    this.#options = options;
    this.stored = new StoredImages(options);
  }

  /**
   * Resolves when the image, or the managers' copy of it, is on this node. Without a pull policy, a
   * tag is pulled each time, since it may have moved; if that fails, the existing image is used.
   * Tasks with the same image share one pull, which continues if they are stopped.
   * @throws ExecutorError `temporary`, `image-unavailable`.
   */
  async provide(request: ImageRequest, options: StepOptions): Promise<void> {
    const { image, registryAuth = "", isCompose, pullPolicy } = request;
    const copy = await this.#copyFor(request, options.signal);
    if (copy !== undefined) this.stored.use(copy);
    if (copy !== undefined && (await this.#hasImage(copy, options.signal))) return;
    this.stored.use(image);
    if (
      pullPolicy !== undefined &&
      (await this.#findFirstLocal([image, request.givenImage], options.signal))
    ) {
      return;
    }
    const mark = IMAGE_MARKER_REPOSITORIES[copy === undefined ? "pulled" : "copied"];
    try {
      if (pullPolicy === "never" && storedImageDigest(image) === undefined) {
        throw imageMissingError(request);
      }
      await this.#provide({ image, registryAuth, ...(isCompose && { mark }) }, options);
    } catch (error) {
      if (copy === undefined || options.signal.aborted) throw error;
      const details = { image, error: textOf(error) };
      this.#options.logger.info("could not pull an image; using the managers' copy", details);
      await this.#provide({ image: copy, registryAuth: "" }, options);
    }
  }

  /**
   * Returns the task with the image name that is available on this node: the pinned image, the
   * managers' copy, or a local tag. Call it after {@link provide}.
   */
  async withLocalImage(task: Task, signal: AbortSignal): Promise<Task> {
    const { container } = task.spec;
    const copy = await this.#copyFor(container, signal);
    const { givenImage } = imageRequestOf(task);
    if (copy === undefined && givenImage === undefined) return task;
    // The digest comes first: an old tag on the node must not replace the image that has written
    // the service's data.
    const found = await this.#findFirstLocal([container.image, copy, givenImage], signal);
    const isRebuilt =
      found !== undefined &&
      givenImage !== undefined &&
      (await this.#isBuiltAfter(givenImage, found, signal));
    const image = isRebuilt ? givenImage : (found ?? copy ?? container.image);
    return { ...task, spec: { ...task.spec, container: { ...container, image } } };
  }

  /** Removes images that are unused and older than a day. */
  async prune(): Promise<void> {
    const filters = { dangling: ["false"], until: [`${PRUNE_AGE_HOURS}h`] };
    await this.#options.engine.call("POST", "/images/prune", { query: { filters } });
  }

  /** Cancels running pulls. */
  close(): void {
    this.#closed.abort();
    this.#closed = new AbortController();
  }

  async #findFirstLocal(
    images: readonly (string | undefined)[],
    signal: AbortSignal,
  ): Promise<string | undefined> {
    for (const image of images) {
      if (image !== undefined && (await this.#hasImage(image, signal))) return image;
    }
    return undefined;
  }

  /**
   * Whether the image `tag` was built locally after `other`. The classic image store keeps the
   * digest of an image when a user builds another one under its tag.
   */
  async #isBuiltAfter(tag: string, other: string, signal: AbortSignal): Promise<boolean> {
    const [own, earlier] = [await this.#inspect(tag, signal), await this.#inspect(other, signal)];
    const createdAtMs = (image: unknown): number => Date.parse(textAt(image, "Created"));
    return listAt(own, "RepoDigests").length === 0 && createdAtMs(own) > createdAtMs(earlier);
  }

  async #hasImage(image: string, signal: AbortSignal): Promise<boolean> {
    return (await this.#inspect(image, signal)) !== undefined;
  }

  /** Undefined if the Engine lacks the image. */
  async #inspect(image: string, signal: AbortSignal): Promise<unknown> {
    const path = `${imagePath(engineImageName(image))}/json`;
    try {
      return (await this.#options.engine.call("GET", path, { signal })) ?? {};
    } catch (error) {
      if (error instanceof EngineError && error.status !== 0) return undefined;
      throw toStepError(error, "temporary", "");
    }
  }

  /** The name of the managers' copy, if this Engine can run it. */
  async #copyFor(
    container: Omit<ImageRequest, "isCompose">,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const copy = imageCopyOf(container);
    if (copy === undefined) return undefined;
    const version = await this.#options.engine.call("GET", "/version", { signal });
    if (textAt(version, "Arch") !== copy.architecture) return undefined;
    return storedImageName(container.image.replace(/^[^@]*\/|[:@].*/g, ""), copy.digest);
  }

  async #provide(wanted: WantedImage, options: StepOptions): Promise<void> {
    const { image } = wanted;
    const name = parseImageName(image);
    if (name === undefined || (name.isPinned && (await this.#hasImage(image, options.signal)))) {
      return;
    }
    try {
      await this.#join(wanted, name, options);
    } catch (error) {
      options.signal.throwIfAborted();
      if (!(await this.#hasImage(image, options.signal))) {
        throw toStepError(error, "image-unavailable", `pulling ${image} failed: `);
      }
      this.#options.logger.warn("could not pull an image again; using the existing one", {
        image,
        error: textOf(error),
      });
    }
  }

  async #join(
    wanted: WantedImage,
    name: ImageName,
    { signal, onProgress }: StepOptions,
  ): Promise<void> {
    const key = `${wanted.image} ${wanted.registryAuth}`;
    const pull = this.#pulls.get(key) ?? this.#start(key, name, wanted);
    const listener = (text: string): void => onProgress?.(`pulling ${wanted.image}${text}`);
    pull.listeners.add(listener);
    try {
      await orAborted(pull.done, signal);
    } finally {
      pull.listeners.delete(listener);
    }
  }

  #start(key: string, name: ImageName, { image, registryAuth, mark }: WantedImage): Pull {
    const listeners = new Set<(text: string) => void>();
    const report = (text: string): void => {
      for (const listener of listeners) listener(text);
    };
    const { engine, clock } = this.#options;
    const { signal } = this.#closed;
    const options = { engine, clock, name, registryAuth, signal, report };
    const pullFromRegistry = (): Promise<void> =>
      mark === undefined ? pullImage(options) : pullAndMark(options, mark);
    const isStored = storedImageDigest(image) !== undefined;
    const pulling = isStored ? this.stored.pull(options) : pullFromRegistry();
    const done = pulling.finally(() => this.#pulls.delete(key));
    done.catch(() => undefined);
    const pull = { done, listeners };
    this.#pulls.set(key, pull);
    return pull;
  }
}

function imageMissingError({ image, givenImage = image }: ImageRequest): ExecutorError {
  return new ExecutorError(
    "image-unavailable",
    `this node has no image ${givenImage}, and pull_policy is never. Build or load it here or on the machine that deploys, or change the policy`,
  );
}

/**
 * Pulls the image of a Compose service. An image with a digest is tagged with `mark`, so that it is
 * garbage-collected later.
 */
async function pullAndMark(options: PullOptions, mark: string): Promise<void> {
  const { engine, name, registryAuth } = options;
  await pullImage(options).catch(async (error: unknown) => {
    if (registryAuth === "" || !(error instanceof EngineError)) throw error;
    // Registries refuse an expired login even for a public image.
    await pullImage({ ...options, registryAuth: "" }).catch(() => Promise.reject(error));
  });
  if (!name.isPinned) return;
  const query = { repo: mark, tag: name.tag.replace("sha256:", "") };
  const path = `${imagePath(`${name.repository}@${name.tag}`)}/tag`;
  // If tagging fails, the image is merely never garbage-collected.
  await engine.call("POST", path, { query }).catch(() => undefined);
}
