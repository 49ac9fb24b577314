import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { matching, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { bundlesOf } from "./bundle.ts";
import type { ContainerSpec, ImageCopy } from "./container-spec.ts";
import { amount, count, objectId, requiredName } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** A blob in the managers' image store: a manifest, an image configuration, or a layer. */
export interface BlobReference {
  /** `sha256:` and 64 hexadecimal digits. */
  readonly digest: string;
  /** In bytes. */
  readonly size: number;
}

/**
 * An image or a bundle: an OCI manifest with its blobs. Managers keep the blobs as files, outside
 * the state.
 */
export interface Artifact extends ObjectWithoutSpec {
  readonly kind: "artifact";
  /** The manifest's digest. The artifact ID is its first 25 digits. */
  readonly digest: string;
  /** The artifact's blobs, without duplicates. The first is the manifest. */
  readonly blobs: readonly BlobReference[];
  /** The IDs of the nodes that store all blobs. Only those that are still managers count. */
  readonly holders: readonly string[];
  /**
   * When the artifact became unused (unreferenced, and not requested by any client), in Unix
   * milliseconds. It is deleted a day later.
   */
  readonly unusedSinceMs?: number | undefined;
  /** The stacks of the users with the role `deploy` that have uploaded it. */
  readonly stacks?: readonly string[] | undefined;
}

/** The host in the names of stored images. No such host can exist. */
export const STORED_IMAGE_HOST = "waggle.invalid";

const DIGEST = /^sha256:[0-9a-f]{64}$/;

/** Whether the text is `sha256:` and 64 hexadecimal digits. */
export function isDigest(text: string): boolean {
  return DIGEST.test(text);
}

/**
 * Returns the reference by which a spec names an image in the image store. `name`, such as
 * `shop_api`, is only for display.
 */
export function storedImageName(name: string, digest: string): string {
  return `${STORED_IMAGE_HOST}/${name}@${digest}`;
}

/** The digest in the name of a stored image. Undefined for other images. */
export function storedImageDigest(image: string): string | undefined {
  if (!image.startsWith(`${STORED_IMAGE_HOST}/`)) return undefined;
  const digest = image.slice(image.indexOf("@") + 1);
  return isDigest(digest) ? digest : undefined;
}

/**
 * The managers' copy of the spec's image. A client that changes the image may leave the copy of the
 * old one in the spec.
 */
export function imageCopyOf({
  image,
  imageCopy,
}: Pick<ContainerSpec, "image" | "imageCopy">): ImageCopy | undefined {
  return imageCopy?.image === image ? imageCopy : undefined;
}

/**
 * Repositories in a node's Engine that mark the images which the node has pulled itself, and so may
 * remove. The tag is the digest in the registry, without `sha256:`. `copied` marks an image of
 * which the managers have a copy.
 */
export const IMAGE_MARKER_REPOSITORIES: { readonly pulled: string; readonly copied: string } = {
  pulled: `${STORED_IMAGE_HOST}/registry/pulled`,
  copied: `${STORED_IMAGE_HOST}/registry/copied`,
};

/**
 * The digests of the artifacts that a spec names: its stored image or the copy of its image, and
 * its bundles.
 */
export function artifactsOf(container: ContainerSpec): readonly string[] {
  const image = storedImageDigest(container.image) ?? imageCopyOf(container)?.digest;
  const bundles = bundlesOf(container);
  return image === undefined || bundles.includes(image) ? bundles : [image, ...bundles];
}

/** The id of the artifact with this digest. */
export function artifactIdOf(digest: string): string {
  return digest.slice("sha256:".length).slice(0, 25);
}

/** Schema of a digest. */
export const digestSchema: Schema<string> = matching(DIGEST, "sha256: and 64 hexadecimal digits");

/** Schema of {@link BlobReference}. */
export const blobReferenceSchema: Schema<BlobReference> = record<BlobReference>({
  digest: digestSchema,
  size: count,
});

/** Schema of {@link Artifact}. */
export const artifactSchema: Schema<Artifact> = record<Artifact>({
  ...metaFields,
  kind: oneOf(["artifact"]),
  digest: digestSchema,
  blobs: list(blobReferenceSchema, LIST_ITEMS_MAX),
  holders: list(objectId, LIST_ITEMS_MAX),
  unusedSinceMs: optional(amount),
  stacks: optional(list(requiredName, LIST_ITEMS_MAX)),
});
