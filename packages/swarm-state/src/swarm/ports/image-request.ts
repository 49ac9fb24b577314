import { isDataMount } from "../mounts/host-paths.ts";
import { followsCompose, IMAGE_LABEL, PULL_POLICY_LABEL } from "../objects/compose-rules.ts";
import type { ContainerSpec } from "../objects/container-spec.ts";
import type { Task } from "../objects/task.ts";

/** The value of `registryAuth` that Docker's clients send if they have no login: `{}` in Base64. */
export const NO_REGISTRY_LOGIN = "e30=";

/** The parameters that a node needs to pull a task's image. */
export interface ImageRequest extends Pick<ContainerSpec, "image" | "imageCopy" | "registryAuth"> {
  /** Whether the service comes from a Compose file. */
  readonly isCompose: boolean;
  /**
   * With either policy, the node uses its local image if it has one. With `never`, it contacts no
   * registry. Default: it pulls a tag each time.
   */
  readonly pullPolicy?: "missing" | "never" | undefined;
  /**
   * The name without the digest that a deployment has added. A node that lacks `image` uses its own
   * image of this name.
   */
  readonly givenImage?: string | undefined;
}

type ImageUser = Pick<Task, "spec" | "service" | "keptVolumes">;

/** The request for the image of a task. */
export function imageRequestOf(task: ImageUser): ImageRequest {
  const { image, imageCopy, registryAuth } = task.spec.container;
  const request = { image, imageCopy, registryAuth, isCompose: followsCompose(task.service) };
  const { labels } = task.service;
  const pullPolicy = labels[PULL_POLICY_LABEL] ?? (keepsLocalImage(task) ? "missing" : "always");
  if (pullPolicy !== "missing" && pullPolicy !== "never") return request;
  const givenImage = labels[IMAGE_LABEL] ?? "";
  return { ...request, pullPolicy, ...(image.startsWith(`${givenImage}@`) && { givenImage }) };
}

/**
 * Whether a Compose service has data, and only a tag names its image. The tag may have moved to a
 * version that converts the data.
 */
function keepsLocalImage({ spec, service, keptVolumes = [] }: ImageUser): boolean {
  const { image, mounts = [] } = spec.container;
  if (!followsCompose(service) || image.includes("@")) return false;
  return keptVolumes.length > 0 || mounts.some(isDataMount);
}
