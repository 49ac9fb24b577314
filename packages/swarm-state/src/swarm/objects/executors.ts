/** The image name that runs the command on the node itself, without a container. */
export const PROCESS_IMAGE = "process";

/**
 * Runs tasks on a node, as processes or as containers. A node's description lists its executors.
 */
export type ExecutorName = "process" | "docker";

/** The executor for an image. Accepts `process:latest` too, because clients add the tag. */
export function executorFor(image: string): ExecutorName {
  return image === PROCESS_IMAGE || image === `${PROCESS_IMAGE}:latest` ? "process" : "docker";
}

/** The name of an image without its tag and digest. */
export function imageRepository(image: string): string {
  return image.replace(/@.*/s, "").replace(/:[^/:]*$/, "");
}
