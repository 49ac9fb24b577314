// How managers name stored content. `@waggle/swarm-state` has the same formats, which never change.

/** Content, by its SHA-256 digest and its size in bytes. */
export interface BlobReference {
  readonly digest: string;
  readonly size: number;
}

export function isDigest(text: string): boolean {
  return /^sha256:[\da-f]{64}$/.test(text);
}

/** The host in the names of stored images. No such host can exist. */
export const STORED_IMAGE_HOST = "waggle.invalid";

/** The name of a stored image in a spec. `name` is such as `shop_api`, and only for people. */
export function storedImageName(name: string, digest: string): string {
  return `${STORED_IMAGE_HOST}/${name}@${digest}`;
}

/** The digest in the name of a stored image. Undefined for other images. */
export function storedImageDigest(image: string): string | undefined {
  return /^waggle\.invalid\/[^@]*@(sha256:[\da-f]{64})$/.exec(image)?.[1];
}
