import { storedImageDigest } from "../artifacts/names.ts";

/**
 * Whether two names of images have the same repository and tag, however they are spelled. Digests
 * do not count.
 */
export function isSameTag(a: string, b: string): boolean {
  return tagOf(a) === tagOf(b);
}

export function isSameRepository(a: string, b: string): boolean {
  const [one, other] = [a, b].map((image) => tagOf(image).replace(/:[^:]*$/, ""));
  return one === other;
}

/** Whether a service's image has the digest of a registry. */
export function isFromRegistry(image: string | undefined): boolean {
  return image?.includes("@") === true && !isUploaded(image);
}

/** Whether a service's image is in the managers' image store. */
export function isUploaded(image: string | undefined): boolean {
  return storedImageDigest(image ?? "") !== undefined;
}

/** The registry that a name begins with. Undefined for a short name, such as `postgres:17`. */
export function registryHostOf(image: string): string | undefined {
  return /^(localhost|[^/]*[.:][^/]*)\//.exec(image)?.[1];
}

/** The name without a digest, in one spelling: `postgres:latest`. */
export function tagOf(image: string): string {
  const name = image.replace(/@.*/, "").replace(/^(?:docker\.io\/)?(?:library\/)?/, "");
  return /:[^/]*$/.test(name) ? name : `${name}:latest`;
}
