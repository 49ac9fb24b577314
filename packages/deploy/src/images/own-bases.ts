// `docker build` prefers the images that the Engine has. Through the Engine's API and with the image store of containerd,
// BuildKit prefers the registry's, unless it has no session with which to ask.
import { messageOf } from "@waggle/client/internal";
import { askRegistry } from "./ask-registry.ts";
import type { BuildPlan } from "./build-plan.ts";
import { credentialsFor, encodeHeader } from "./credentials.ts";
import { type ImageShipment, type Engine, findImage, pullImage } from "./engines.ts";
import { withWholeImage } from "./whole-image.ts";

/** Whether the build must use an image of the Engine, although a registry has another one of that name. */
export async function hasOwnBase(
  { env, signal }: ImageShipment,
  engine: Engine,
  { build, platform }: BuildPlan,
  images: readonly string[],
): Promise<boolean> {
  if (build.pull === true || platform !== undefined) return false;
  const differs = async (image: string): Promise<boolean> => {
    const own = await findImage(engine, image);
    if (own === undefined) return false;
    const account = await credentialsFor(image, env);
    const answer = await askRegistry(
      { client: engine.api, signal },
      image,
      account && encodeHeader(account),
    );
    return "digest" in answer && !own.RepoDigests?.some((each) => each.endsWith(answer.digest));
  };
  return (await Promise.all(images.map(differs))).includes(true);
}

/** Gives the Engine all images of a build, as far as it can pull them. */
export async function provideBases(
  shipment: ImageShipment,
  engine: Engine,
  { build, platform = "", onOutput }: BuildPlan,
  images: readonly string[],
): Promise<void> {
  const { env, signal } = shipment;
  for (const image of images) {
    try {
      if (build.pull === true || (await findImage(engine, image)) === undefined) {
        onOutput(`pulling ${image}\n`);
        const registryAuth = encodeHeader((await credentialsFor(image, env)) ?? {});
        await pullImage(engine, image, { registryAuth, platform, signal });
      }
      await withWholeImage(shipment, { engine, image, platform }, () => Promise.resolve());
    } catch (error) {
      if (build.pull === true) throw error;
      // The build may not need the stage with this image.
      onOutput(`${image}: ${messageOf(error)}\n`);
    }
  }
}
