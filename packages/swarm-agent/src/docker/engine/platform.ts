import { machine, platform } from "node:os";
import { ENGINE_PLATFORM_FEATURE, type NodeVolumes } from "@waggle/swarm-state";
import type { ExecutorDescription } from "../../executor.ts";
import type { EngineInfo } from "./info.ts";

/** The platform of containers. That of this machine, unless the Engine has named another. */
export function platformOf(info: EngineInfo | undefined): EngineInfo["platform"] {
  const { os = "", architecture = "" } = info?.platform ?? {};
  const isKnown = os !== "" && architecture !== "";
  return isKnown ? { os, architecture } : { os: platform(), architecture: machine() };
}

/** The description of the Engine, with `added` features, and with its platform if that is not the one of this machine. */
export function describeEngine(
  info: EngineInfo | undefined,
  added: readonly string[] = [],
  volumes?: NodeVolumes,
): ExecutorDescription | undefined {
  if (info === undefined) return undefined;
  const { os, architecture } = platformOf(info);
  const features = [...(info.description.features ?? []), ...added];
  if (os !== platform() || architecture !== machine())
    features.push(`${ENGINE_PLATFORM_FEATURE}${os}/${architecture}`);
  return { ...info.description, features, ...(volumes && { volumes }) };
}
