import { orAborted, storedImageDigest } from "@waggle/swarm-state/internal";
import { textOf } from "../../errors.ts";
import type { AgentLogger } from "../../events.ts";
import type { StepOptions } from "../../executor.ts";
import { EngineError, toStepError } from "../engine/errors.ts";
import { PRUNE_AGE_HOURS } from "../limits.ts";
import { type ImageName, imagePath, parseImageName } from "./image-name.ts";
import { pullImage } from "./pull-image.ts";
import { engineImageName, StoredImages, type StoredImagesOptions } from "./stored-images.ts";

export type ImageStoreOptions = StoredImagesOptions & { readonly logger: AgentLogger };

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
   * Resolves when the image is on this node. A tag is pulled each time, since it may have moved; if that fails, the
   * existing image is used. Tasks with the same image share one pull, which continues if they are stopped.
   * @throws ExecutorError `temporary`, `image-unavailable`.
   */
  async provide(
    image: string,
    options: StepOptions & { readonly registryAuth: string | undefined },
  ): Promise<void> {
    this.stored.use(image);
    const name = parseImageName(image);
    if (name === undefined || (name.isPinned && (await this.#isHere(image, options.signal))))
      return;
    try {
      await this.#join(image, name, options);
    } catch (error) {
      options.signal.throwIfAborted();
      if (!(await this.#isHere(image, options.signal))) {
        throw toStepError(error, "image-unavailable", `pulling ${image} failed: `);
      }
      this.#options.logger.warn("could not pull an image again; using the existing one", {
        image,
        error: textOf(error),
      });
    }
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

  async #isHere(image: string, signal: AbortSignal): Promise<boolean> {
    const path = `${imagePath(engineImageName(image))}/json`;
    try {
      await this.#options.engine.call("GET", path, { signal });
      return true;
    } catch (error) {
      if (error instanceof EngineError && error.status !== 0) return false;
      throw toStepError(error, "temporary", "");
    }
  }

  async #join(
    image: string,
    name: ImageName,
    options: StepOptions & { readonly registryAuth: string | undefined },
  ): Promise<void> {
    const { registryAuth = "", signal, onProgress } = options;
    const key = `${image} ${registryAuth}`;
    const pull = this.#pulls.get(key) ?? this.#start(key, name, registryAuth);
    const listener = (text: string): void => onProgress?.(`pulling ${image}${text}`);
    pull.listeners.add(listener);
    try {
      await orAborted(pull.done, signal);
    } finally {
      pull.listeners.delete(listener);
    }
  }

  #start(key: string, name: ImageName, registryAuth: string): Pull {
    const listeners = new Set<(text: string) => void>();
    const report = (text: string): void => {
      for (const listener of listeners) listener(text);
    };
    const { engine, clock } = this.#options;
    const { signal } = this.#closed;
    const options = { engine, clock, name, registryAuth, signal, report };
    const isStored = storedImageDigest(`${name.repository}@${name.tag}`) !== undefined;
    const pulling = isStored ? this.stored.pull(options) : pullImage(options);
    const done = pulling.finally(() => this.#pulls.delete(key));
    done.catch(() => undefined);
    const pull = { done, listeners };
    this.#pulls.set(key, pull);
    return pull;
  }
}
