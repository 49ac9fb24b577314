import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Build } from "@waggle/compose";

/** The secret files in the context of a build. */
export interface ContextSecrets {
  readonly names: readonly string[];
  /** Whether the Dockerfile copies or mounts one. */
  readonly isRead: boolean;
  /** Those that a manager must not get. */
  readonly withheld: readonly string[];
}

/** One image to build. */
export interface BuildPlan {
  readonly build: Build;
  /**
   * The image tags. The first is derived from the name of the build's service, so no other build
   * has it.
   */
  readonly tags: readonly [string, ...string[]];
  /** The target platform. Undefined means the Engine's own. */
  readonly platform: string | undefined;
  /** The names of the base images that this deployment has built in the same Engine. */
  readonly builtBases?: readonly string[];
  /** Asks buildx for the fastest level of gzip. The upload decompresses the layers anyway. */
  readonly fastCompression?: boolean | undefined;
  /** Only for a build on a manager. */
  readonly secretFiles?: ContextSecrets | undefined;
  /** Receives the build output as it arrives. */
  readonly onOutput: (text: string) => void;
}

/**
 * Whether a context is the address of a repository or archive, which the builder fetches itself.
 */
export function isRemote(context: string): boolean {
  return !context.startsWith("/");
}

/** The Dockerfile of a local context. Builders also accept its name in lower case. */
export function dockerfileOf({ context, dockerfile = "Dockerfile" }: Build): string {
  const candidates = [dockerfile, dockerfile.toLowerCase()].map((each) => resolve(context, each));
  return candidates.find((each) => existsSync(each)) ?? resolve(context, dockerfile);
}

/** The path of the Dockerfile, if the build needs it from this machine and it is not there. */
export function missingDockerfileOf(build: Build): string | undefined {
  if (isRemote(build.context) || build.dockerfile_inline !== undefined) return undefined;
  const file = dockerfileOf(build);
  return existsSync(file) ? undefined : file;
}

/** The arguments that have a value. The others keep the default of the Dockerfile. */
export function argumentsOf({ args = {} }: Build): Record<string, string> {
  return Object.fromEntries(
    Object.entries(args).flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
  );
}

export function ulimitsOf({ ulimits = {} }: Build): { Name: string; Soft: number; Hard: number }[] {
  return Object.entries(ulimits).map(([Name, limit]) =>
    typeof limit === "number"
      ? { Name, Soft: limit, Hard: limit }
      : { Name, Soft: limit.soft ?? 0, Hard: limit.hard ?? 0 },
  );
}

/** Returns the extra hosts as `NAME:ADDRESS`, which all builders accept. */
export function extraHostsOf({ extra_hosts: hosts = [] }: Build): string[] {
  return hosts.map((host) => host.replace("=", ":"));
}
