// The images that the Engine of the user's machine has.
import { type EngineImage, findImage, type ImageShipContext, isSamePlatform } from "./engines.ts";

/** Both are absent if this machine has no such image. */
interface LocalShipment {
  /** Its name in the managers' image store. */
  readonly stored?: string;
  /** Why it was not stored, such as `is for linux/arm64, not for linux/amd64`. */
  readonly problem?: string;
}

export async function findLocalImage(
  { builders }: ImageShipContext,
  image: string,
): Promise<EngineImage | undefined> {
  const engine = await builders.local();
  return engine && findImage(engine, image);
}

/**
 * Whether the image is known to have been neither pulled nor pushed. The image store of containerd
 * does not tell: it gives each image a digest.
 */
export function isBuiltHere(image: EngineImage | undefined): boolean {
  return image !== undefined && (image.RepoDigests ?? []).length === 0;
}

/** Stores the image of the local Engine, if that has one which the nodes can run. */
export async function shipLocalImage(
  shipment: ImageShipContext,
  { image, platform }: { readonly image: string; readonly platform?: string | undefined },
): Promise<LocalShipment> {
  const engine = await shipment.builders.local();
  if (engine === undefined || (await findImage(engine, image)) === undefined) return {};
  const { IncompleteImage, withCompleteImage } = await import("./complete-image.ts");
  const { shipImage } = await import("./ship-image.ts");
  const wanted = platform === undefined ? await shipment.builders.platforms() : [platform];
  const ship = async (found: EngineImage): Promise<LocalShipment> => {
    const own = `${found.Os}/${found.Architecture}`;
    if (!wanted.some((each) => isSamePlatform(each, own))) {
      return { problem: `is for ${own}, not for ${wanted.join(" or ")}` };
    }
    // Named after the image, so that the order of the services that share it does not matter.
    const name = image.replace(/^.*\/|:[^:/]*$/g, "");
    await shipment.guard?.checkImage(shipment, { name, engine, image: found }, []);
    return { stored: await shipImage(shipment, name, engine, found) };
  };
  return withCompleteImage(shipment, { engine, image, platform }, ship).catch((error: unknown) => {
    // This Engine may also be the node's, which can run the image without an upload.
    if (!(error instanceof IncompleteImage)) throw error;
    return { problem: `cannot be uploaded (${error.message})` };
  });
}
