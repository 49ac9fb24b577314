// Makes builds use the Engine's local base images. `docker build` prefers the images that the
// Engine has. Through the Engine's API and with the image store of containerd, BuildKit prefers the
// registry's, unless the registry demands a token or a login and the build has no session.
import { messageOf } from "@waggle/client/internal";
import { queryRegistry } from "./registry-lookup.ts";
import type { BuildPlan } from "./build-plan.ts";
import { credentialsFor, encodeHeader } from "./credentials.ts";
import { type ImageShipContext, type Engine, findImage, pullImage } from "./engines.ts";
import { withCompleteImage } from "./complete-image.ts";

/**
 * Whether the build must use an image of the Engine, although a registry may have another one of
 * that name.
 */
export async function hasLocalBase(
  shipment: ImageShipContext,
  engine: Engine,
  { build, platform, builtBases = [] }: BuildPlan,
  images: readonly string[],
): Promise<boolean> {
  if (builtBases.length > 0) return true;
  if (build.pull === true || platform !== undefined) return false;
  const digests = await Promise.all(
    images.map((image) => findConflictingDigest(shipment, engine, image)),
  );
  return digests.some((digest) => digest !== undefined);
}

/**
 * A plan that fails if BuildKit takes a registry's image in place of one that this deployment has
 * built. This is detected by the digests in the build output.
 */
export async function guardBuiltBases(
  shipment: ImageShipContext,
  engine: Engine,
  plan: BuildPlan,
): Promise<BuildPlan> {
  const { builtBases = [] } = plan;
  const digests = await Promise.all(
    builtBases.map((image) => findConflictingDigest(shipment, engine, image)),
  );
  const onOutput = (text: string): void => {
    plan.onOutput(text);
    const at = digests.findIndex((digest) => digest !== undefined && text.includes(digest));
    if (at >= 0) {
      throw new Error(
        `the Engine took ${builtBases[at]} from its registry, and not from this deployment. Build with docker buildx, or give that image a tag that the registry does not have`,
      );
    }
  };
  return { ...plan, onOutput };
}

/** The registry's digest for a name, if the Engine has another image of that name. */
async function findConflictingDigest(
  { env, signal }: ImageShipContext,
  engine: Engine,
  image: string,
): Promise<string | undefined> {
  const own = await findImage(engine, image);
  if (own === undefined) return undefined;
  const account = await credentialsFor(image, env);
  const lookup = await queryRegistry(
    { client: engine.api, signal },
    { image, registryAuth: account && encodeHeader(account) },
  );
  if (!("digest" in lookup)) return undefined;
  return own.RepoDigests?.some((each) => each.endsWith(lookup.digest)) ? undefined : lookup.digest;
}

/** Pulls the base images of a build into the Engine, as far as possible. */
export async function pullBaseImages(
  shipment: ImageShipContext,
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
      await withCompleteImage(shipment, { engine, image, platform }, () => Promise.resolve());
    } catch (error) {
      if (build.pull === true) throw error;
      // The build may not need the stage with this image.
      onOutput(`${image}: ${messageOf(error)}\n`);
    }
  }
}
