import type { Bytes, Extensible, FileReference, Named, Ulimit } from "./common.ts";

/** How the image of a service is built. */
export interface Build extends Extensible {
  /** An absolute path, or the address of a repository. */
  readonly context: string;
  /** Relative to the context. */
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly additional_contexts?: Named<string>;
  readonly args?: Named<string | null>;
  readonly cache_from?: readonly string[];
  readonly cache_to?: readonly string[];
  readonly entitlements?: readonly string[];
  /** Each is `NAME=ADDRESS`. */
  readonly extra_hosts?: readonly string[];
  readonly isolation?: string;
  readonly labels?: Named<string>;
  readonly network?: string;
  readonly no_cache?: boolean;
  readonly no_cache_filter?: readonly string[];
  readonly platforms?: readonly string[];
  readonly privileged?: boolean;
  readonly provenance?: string;
  readonly pull?: boolean;
  readonly sbom?: string;
  readonly secrets?: readonly FileReference[];
  readonly shm_size?: Bytes;
  readonly ssh?: readonly string[];
  readonly tags?: readonly string[];
  readonly target?: string;
  readonly ulimits?: Named<Ulimit>;
}
