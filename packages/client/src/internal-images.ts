/**
 * For `swarm-node` and its dashboard only. Any release may change it. It imports nothing, so it also runs in a browser.
 * @packageDocumentation
 */

/**
 * Rewrites the names of images in a text for people. An uploaded image loses its placeholder registry, and a digest is cut
 * to 12 digits: `shop_api@3f2a9c41d07b`. The result is only for display.
 */
export function shortenImages(text: string): string {
  // In a Docker Engine, and so in its errors, the digest of an uploaded image is a tag.
  const named = text.replaceAll(
    /(?<=waggle\.invalid\/[\w./-]{1,255}):(?=[\da-f]{64})/g,
    "@sha256:",
  );
  return withoutImageHost(named).replaceAll(/(?<=\S)@sha256:([\da-f]{12})[\da-f]*/g, "@$1");
}

/** Like {@link shortenImages}, but keeps whole digests. */
export function withoutImageHost(text: string): string {
  return text.replaceAll("waggle.invalid/", "");
}
