import { allCredentials, type Credentials, credentialsFor, encodeHeader } from "./credentials.ts";
import type { ImageShipContext, Engine } from "./engines.ts";

/**
 * Loads the registry credentials for a build. The user's own Engine gets all of them, as with
 * `docker build`. A manager has other administrators, so it gets only those for the build's
 * `images`.
 */
export async function loadBuildCredentials(
  { env }: Pick<ImageShipContext, "env">,
  { host }: Engine,
  images: readonly string[],
): Promise<Credentials[]> {
  if (host !== undefined) return allCredentials(env);
  const accounts = await Promise.all(images.map((image) => credentialsFor(image, env)));
  return accounts.filter((each) => each !== undefined);
}

/** Encodes credentials as the `X-Registry-Config` header, which the classic builder reads. */
export function loginsHeader(accounts: readonly Credentials[]): string {
  return encodeHeader(Object.fromEntries(accounts.map((each) => [each.serveraddress, each])));
}
