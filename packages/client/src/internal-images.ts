/**
 * For `swarm-node` and its dashboard only. Any release may change it. It imports nothing, so it
 * also runs in a browser.
 * @packageDocumentation
 */

/**
 * Shortens the image names in a text. An uploaded image loses its placeholder registry, and a
 * digest is cut to 12 digits: `shop_api@3f2a9c41d07b`. The result is only for display.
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

/**
 * Returns a service's image under the name from its Compose file, or else under the service's name.
 * An uploaded image is stored without a tag, under the name of the first service that used it,
 * because renaming it would restart tasks. Nodes find the image by digest, so the result is also
 * valid in a spec.
 */
export function imageOfService(
  image: string,
  name: string,
  labels: Readonly<Record<string, string>>,
): string {
  const [, digest] = /^waggle\.invalid\/[^@]*(@.*)/.exec(image) ?? [];
  if (digest === undefined || !("com.docker.stack.namespace" in labels)) return image;
  if (labels["com.docker.stack.image"] === image) return image;
  // Neither a digest nor the port of a registry can be a part of the name.
  const given = labels["com.docker.stack.image"]?.replaceAll(/^[^/]*:\d+\/|@.*/g, "");
  return `waggle.invalid/${given ?? name.toLowerCase()}${digest}`;
}

/** The size of an image or a volume: `12 kB`, `41.5 MB`, `1.2 GB` */
export function sizeText(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** Formats the time of lost writes, such as `90 seconds`. It rounds up, so it never understates. */
export function lostTimeText(seconds: number): string {
  if (seconds <= 120) return seconds === 1 ? "1 second" : `${seconds} seconds`;
  if (seconds <= 7_200) return `${Math.ceil(seconds / 60)} minutes`;
  const hours = Math.ceil(seconds / 3_600);
  return hours <= 48 ? `${hours} hours` : `${Math.ceil(hours / 24)} days`;
}
