/** The parts of `[host[:port]/]path[:tag][@digest]`. */
export interface ImageName {
  readonly repository: string;
  /**
   * The digest if there is one, else the tag, by default `latest`. Without either, an Engine would
   * pull all tags.
   */
  readonly tag: string;
  /** Whether the name has a digest, and so always means the same image. */
  readonly isPinned: boolean;
}

/** `undefined` for an image id, which cannot be pulled. */
export function parseImageName(name: string): ImageName | undefined {
  if (/^(?:sha256:)?[0-9a-f]{64}$/.test(name)) return undefined;
  const [withTag = "", digest] = name.split("@");
  const colon = withTag.indexOf(":", withTag.lastIndexOf("/") + 1);
  const repository = colon < 0 ? withTag : withTag.slice(0, colon);
  if (digest !== undefined) return { repository, tag: digest, isPinned: true };
  return { repository, tag: colon < 0 ? "latest" : withTag.slice(colon + 1), isPinned: false };
}

/** The path of an image in the Engine's API. */
export function imagePath(name: string): string {
  return `/images/${encodeURIComponent(name).replaceAll("%2F", "/")}`;
}
