import { executorFor } from "./executors.ts";
import type { NodeDescription } from "./node.ts";

/**
 * Prefix of the feature flag of a node whose Docker Engine runs on another platform, as on macOS:
 * `engine-platform:linux/aarch64`.
 */
export const ENGINE_PLATFORM_FEATURE = "engine-platform:";

/**
 * The platform on which a node runs this image: its own for a process, that of its Docker Engine
 * for a container.
 */
export function platformFor(
  { platform, engine }: NodeDescription,
  image: string,
): NodeDescription["platform"] {
  const feature = engine.features?.find((each) => each.startsWith(ENGINE_PLATFORM_FEATURE));
  if (feature === undefined || executorFor(image) === "process") return platform;
  const [os = "", architecture = ""] = feature.slice(ENGINE_PLATFORM_FEATURE.length).split("/");
  return { os, architecture };
}
