import type { ServiceSpec } from "@waggle/swarm-state";
import { IMAGE_LABEL, storedImageDigest } from "@waggle/swarm-state/internal";

/**
 * Names an image for users, such as `the image postgres:16`. Its name in the managers' image store
 * would mean nothing to them.
 */
export function imageName({ labels, task }: ServiceSpec): string {
  const [name = ""] = (labels[IMAGE_LABEL] ?? task.container.image).split("@");
  const isUploaded = storedImageDigest(task.container.image) !== undefined;
  return isUploaded && !(IMAGE_LABEL in labels) ? "the uploaded image" : `the image ${name}`;
}

/** The tag that both specs name, if it stands for different images in them. */
export function movedTag(old: ServiceSpec, next: ServiceSpec): string | undefined {
  const [before, digestBefore] = partsOf(old);
  const [tag, digest] = partsOf(next);
  const isKnown = digest !== undefined && digestBefore !== undefined;
  return isKnown && tag === before && digest !== digestBefore ? tag : undefined;
}

/**
 * Splits an image into tag and digest. A name in the managers' image store has no tag, and a digest
 * in the file is the user's choice.
 */
function partsOf({ labels, task }: ServiceSpec): readonly [string, string?] {
  const { image } = task.container;
  const [name = "", digest] = image.split("@");
  const tag = /:[^/]*$/.test(name) ? name : `${name}:latest`;
  const isChosen = labels[IMAGE_LABEL]?.includes("@") === true;
  const hasTag = digest !== undefined && !isChosen && storedImageDigest(image) === undefined;
  return hasTag ? [tag, digest] : [tag];
}
