import { allCredentials, type Credentials, credentialsFor, encodeHeader } from "./credentials.ts";
import type { ImageShipment, Engine } from "./engines.ts";

/**
 * The accounts of a build. The user's own Engine gets all, as from `docker build`. Other people administer a manager too,
 * so it gets only those for the `images` of the build.
 */
export async function accountsFor(
  { env }: Pick<ImageShipment, "env">,
  { host }: Engine,
  images: readonly string[],
): Promise<Credentials[]> {
  if (host !== undefined) return allCredentials(env);
  const accounts = await Promise.all(images.map((image) => credentialsFor(image, env)));
  return accounts.filter((each) => each !== undefined);
}

/** The header `X-Registry-Config`, from which the classic builder takes them. */
export function loginsHeader(accounts: readonly Credentials[]): string {
  return encodeHeader(Object.fromEntries(accounts.map((each) => [each.serveraddress, each])));
}
