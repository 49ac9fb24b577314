import { type ContainerSpecJson, isClientError } from "@waggle/client";
import { messageOf } from "@waggle/client/internal";
import { callEndpoint, endpoints } from "@waggle/client/internal/endpoints";
import type { Platform } from "../artifacts/ship-context.ts";
import { ENGINE_WORK_TIMEOUT_MS } from "../limits.ts";
import { lookUpImage } from "./registry-lookup.ts";
import { type ImageShipContext, pullImage } from "./engines.ts";

export type ImageCopy = NonNullable<ContainerSpecJson["ImageCopy"]>;

/**
 * Whether the registry serves the image without a login.
 * @param isResolved - Whether it has answered with the login in this deployment.
 */
export async function visibilityOf(
  shipment: ImageShipContext,
  image: string,
  isResolved: boolean,
): Promise<"public" | "private" | "unknown"> {
  const lookup = await lookUpImage(shipment, { image });
  if ("digest" in lookup) return "public";
  if (lookup.failure === "denied" || lookup.failure === "absent") return "private";
  // The registry may limit only anonymous requests. If it is away, a later deployment copies.
  return isResolved && isNew(shipment, image) ? "private" : "unknown";
}

/**
 * Stores a copy of a registry's image on the managers. If that fails, a new image is a hazard. For
 * one that already runs, each deployment tries again.
 */
export async function copyImage(
  shipment: ImageShipContext,
  image: string,
  registryAuth: string,
  offered: readonly Platform[],
): Promise<ImageCopy | undefined> {
  const { builders, emit, notify, signal } = shipment;
  const name = image.replace(/@.*/, "");
  const platforms = (await builders.platforms()).filter((each) =>
    offered.some(({ OS, Architecture }) => each === `${OS}/${Architecture}`),
  );
  emit({ type: "copying", image: name });
  try {
    const copy = await store(shipment, image, registryAuth, platforms[0] ?? "");
    const others = platforms.filter((each) => !each.endsWith(`/${copy.Architecture}`));
    if (others.length > 0) {
      notify(
        name,
        `the managers' copy is for ${copy.Architecture}. Nodes with ${others.join(" or ")} pull the image with your login`,
      );
    }
    return copy;
  } catch (error) {
    // Another manager can make the copy.
    const isLost = isClientError(error) && ["unreachable", "interrupted"].includes(error.code);
    if (isLost || signal.aborted) throw error;
    if (isNew(shipment, image)) {
      const Message = `${name}: the managers got no copy (${messageOf(error)}). Once your login expires, a new node, a failover or a scheduled job could not pull the image. Remove that cause, or use a login that does not expire.`;
      await shipment.requireAccepted([{ Code: "no-image-copy", Message }]);
    }
    return undefined;
  }
}

function isNew({ currentImages = [] }: ImageShipContext, image: string): boolean {
  return !currentImages.includes(image);
}

/**
 * Copies the image to the image store. The manager's Engine is tried first, because the layers then
 * do not pass through this machine.
 */
async function store(
  shipment: ImageShipContext,
  image: string,
  registryAuth: string,
  platform: string,
): Promise<ImageCopy> {
  const { builders, client, signal } = shipment;
  const { fetchLayers, withCompleteImage } = await import("./complete-image.ts");
  const manager = await builders.manager();
  if (manager !== undefined) {
    const headers = { "x-registry-auth": registryAuth };
    const options = { query: { image }, headers, signal, timeoutMs: ENGINE_WORK_TIMEOUT_MS };
    const copy = () => callEndpoint(client, endpoints.copyImage, options);
    return copy().catch(async (error: unknown) => {
      // The manager's Engine has failed, perhaps with an incomplete export.
      if (!isClientError(error) || error.status !== 500) throw error;
      await fetchLayers(shipment, { engine: manager, image }).catch(() => Promise.reject(error));
      return copy();
    });
  }
  const engine = await builders.local();
  if (engine === undefined) {
    throw new Error(
      "that needs a Docker Engine on this machine, or the right to use that of a manager",
    );
  }
  await pullImage(engine, image, { registryAuth, platform, signal });
  const { shipImage } = await import("./ship-image.ts");
  return withCompleteImage(shipment, { engine, image, platform }, async (found) => {
    const stored = await shipImage(shipment, image.replace(/^[^@]*\/|[:@].*/g, ""), engine, found);
    return { Image: image, Digest: stored.replace(/.*@/, ""), Architecture: found.Architecture };
  });
}
