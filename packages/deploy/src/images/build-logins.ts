import { messageOf } from "@waggle/client/internal";
import type { BuildPlan } from "./build-plan.ts";
import { allCredentials, credentialsFor, encodeHeader } from "./credentials.ts";
import { type BuildShipment, type Engine, inspectImage, pullImage } from "./engines.ts";

/**
 * The header `X-Registry-Config` of a build. The user's own Engine gets all accounts, as from `docker build`. Other people
 * administer a manager too, so it gets only the accounts for the `images` of the build.
 */
export async function loginsHeader(
  { env }: BuildShipment,
  { host }: Engine,
  images: readonly string[],
): Promise<string> {
  const accounts = await (host === undefined
    ? Promise.all(images.map((image) => credentialsFor(image, env)))
    : allCredentials(env));
  const entries = accounts.flatMap((each) => (each ? [[each.serveraddress, each] as const] : []));
  return encodeHeader(Object.fromEntries(entries));
}

/**
 * BuildKit takes accounts only from the `docker` command, but it uses the images that the Engine has. So these are pulled
 * first. Returns false, and pulls nothing, if the user has an account for none of them.
 */
export async function pullForBuildKit(
  { env, signal }: BuildShipment,
  engine: Engine,
  { build, platform = "", onOutput }: BuildPlan,
  images: readonly string[],
): Promise<boolean> {
  const accounts = await Promise.all(images.map((image) => credentialsFor(image, env)));
  if (accounts.every((each) => each === undefined)) return false;
  for (const [at, image] of images.entries()) {
    if (build.pull !== true && (await inspectImage(engine, image).catch(() => false))) continue;
    onOutput(`pulling ${image}\n`);
    try {
      const registryAuth = encodeHeader(accounts[at] ?? {});
      await pullImage(engine, image, { registryAuth, platform, signal });
    } catch (error) {
      if (build.pull === true) throw error;
      // The build may not need the stage with this image.
      onOutput(`${image}: ${messageOf(error)}\n`);
    }
  }
  return true;
}
