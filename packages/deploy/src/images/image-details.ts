// What a task's spec says about its image, apart from the name.
import type { TaskSpecJson } from "@waggle/client";
import type { ImageConfig, Platform } from "../artifacts/ship-context.ts";
import { copyImage, type ImageCopy, visibilityOf } from "./copy-image.ts";
import { NO_LOGIN } from "./credentials.ts";
import type { ImageShipContext } from "./engines.ts";

/**
 * The logins, platforms and copies of the images of one deployment. Each key is the reference of an
 * image.
 */
export class ImageDetails {
  /** The values of `X-Registry-Auth`. */
  readonly logins: Map<string, string> = new Map<string, string>();
  readonly platforms: Map<string, readonly Platform[]> = new Map<string, readonly Platform[]>();
  readonly configs: Map<string, ImageConfig> = new Map<string, ImageConfig>();
  readonly #copies = new Map<string, ImageCopy>();
  readonly #running: ReadonlyMap<string, TaskSpecJson>;

  /** @param running - The task specs of the stack's current services, by their names. */
  constructor(running: ReadonlyMap<string, TaskSpecJson>) {
    this.#running = running;
    for (const { ContainerSpec } of running.values()) {
      if (ContainerSpec.ImageCopy?.Image === ContainerSpec.Image) {
        this.#copies.set(ContainerSpec.Image, ContainerSpec.ImageCopy);
      }
    }
  }

  /**
   * Drops the logins of public images. Gives the managers a copy of each image that needs its
   * login, since the login may expire.
   */
  async settleLogins(shipment: ImageShipContext): Promise<void> {
    const { client, dryRun, withRegistryAuth, signal } = shipment;
    const logins = [...this.logins].filter(([, login]) => login !== NO_LOGIN);
    const lacksCopy = async (image: string): Promise<boolean> => {
      const known = this.#copies.get(image);
      if (known !== undefined) {
        return !dryRun && !(await client.artifacts.has(known.Digest, { signal }));
      }
      const visibility = await visibilityOf(shipment, image, this.platforms.has(image));
      if (visibility === "public" && withRegistryAuth !== true) this.logins.set(image, NO_LOGIN);
      return visibility === "private" && image.includes("@") && !dryRun;
    };
    const lacking = await Promise.all(logins.map(([image]) => lacksCopy(image)));
    // One after the other, since each copy loads the manager's disk.
    for (const [image, login] of logins.filter((_, at) => lacking[at])) {
      const copy = await copyImage(shipment, image, login, this.platforms.get(image) ?? []);
      if (copy !== undefined) this.#copies.set(image, copy);
    }
  }

  /**
   * The spec with the platforms and the copy of its image. Platforms that the project specifies
   * take precedence.
   */
  complete(service: string, task: TaskSpecJson): TaskSpecJson {
    const { ContainerSpec, Placement } = task;
    return {
      ...task,
      ContainerSpec: { ...ContainerSpec, ImageCopy: this.#copies.get(ContainerSpec.Image) },
      Placement: {
        ...Placement,
        Platforms: Placement?.Platforms ?? this.#platformsOf(service, ContainerSpec.Image),
      },
    };
  }

  /**
   * Returns the platforms for a service's placement. An image that already runs without platforms
   * gets none: a change of a task spec would run jobs again, and restart dependents.
   */
  #platformsOf(service: string, image: string): readonly Platform[] | undefined {
    const before = [this.#running.get(service), ...this.#running.values()]
      .filter((task) => task?.ContainerSpec.Image === image)
      .map((task) => task?.Placement?.Platforms ?? []);
    if (before.some(({ length }) => length === 0)) return undefined;
    const known = this.platforms.get(image);
    return known === undefined ? before[0] : forPlacement(known);
  }
}

/**
 * Converts image platforms to placement platforms. Attestations have the platform `unknown`. As in
 * Docker, `arm` stands for any architecture, since nodes name its variants.
 */
function forPlacement(platforms: readonly Platform[]): Platform[] {
  const entries = platforms
    .filter(({ OS }) => OS !== "unknown")
    .map(({ OS, Architecture }) => ({
      OS,
      Architecture: Architecture === "arm" ? "" : Architecture,
    }))
    .map((each) => [`${each.OS}/${each.Architecture}`, each] as const);
  return [...new Map(entries).values()];
}
