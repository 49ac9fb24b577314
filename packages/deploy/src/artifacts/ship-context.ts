import type { Clock } from "@waggle/client";
import type { ComposeModel } from "@waggle/compose";
import type { Source } from "@waggle/compose/stack";
import type { Deployment } from "../deployment.ts";
import type { BlobLocks } from "./blob-locks.ts";
import type { DigestCache } from "./digest-cache.ts";

/** A platform, in the format of task placement. */
export interface Platform {
  readonly OS?: string | undefined;
  readonly Architecture?: string | undefined;
}

export interface RunningFiles {
  /** The digests of the service's bundles. */
  readonly bundles?: readonly string[] | undefined;
}

/** Options of `shipSources`. */
export interface ShipOptions extends Deployment {
  /** The images that the stack's services have now. */
  readonly currentImages?: readonly string[] | undefined;
  /** The stack's services, by their names. */
  readonly running?: ReadonlyMap<string, RunningFiles> | undefined;
  /** Times the pauses between the lookups in a registry. Default: the system's. */
  readonly clock?: Clock | undefined;
  /** All sources of the project. A build may need the image of one that is not shipped. */
  readonly projectSources?: readonly Source[] | undefined;
  /** Absolute paths that no bundle may contain, such as the files of secrets. */
  readonly leaveOut?: readonly string[] | undefined;
  /** Artifacts with these names are only measured, as in a dry run. Their digests are recorded. */
  readonly heldBack?:
    | { readonly names: ReadonlySet<string>; readonly digests: Set<string> }
    | undefined;
  /** The variables of the project. No command line may have their values. */
  readonly variables?: Readonly<Record<string, string>> | undefined;
  /** The secrets of the Compose model, for builds that use them. */
  readonly secrets?: ComposeModel["secrets"];
  /** Awaited before an image is built because it cannot be pulled. A rejection stops the build. */
  readonly onFallbackBuild?: ((build: Source) => Promise<void>) | undefined;
  /**
   * Called for each reference that nodes pull with the user's credentials, with the value of
   * `X-Registry-Auth`.
   */
  readonly onRegistryAuth?: ((reference: string, registryAuth: string) => void) | undefined;
  /** Called for each reference of an image whose platforms are known. */
  readonly onPlatforms?: ((reference: string, platforms: readonly Platform[]) => void) | undefined;
  /** Called for each image that is uploaded from an Engine, with its container settings. */
  readonly onConfig?: ((reference: string, config: ImageConfig) => void) | undefined;
}

/**
 * The shared context of one `shipSources` call. Its signal is also aborted when one source has
 * failed.
 */
export interface ShipContext extends ShipOptions {
  readonly cache: DigestCache;
  readonly locks: BlobLocks;
  /** Emits a notice about a source, once. */
  readonly notify: (name: string, message: string) => void;
}

/** The container settings of an image, such as `Env` and `Volumes`. */
export type ImageConfig = Readonly<Record<string, string | object | null>> | null;
