import type { Client } from "@waggle/client";
import type { CliIo } from "../../../../apps/swarm-node/src/io/cli-io.ts";
import type { DigestCache } from "./digest-cache.ts";

export interface RunningImage {
  readonly image: string;
  readonly given: string | undefined;
}

/** Options of `shipSources`. */
export interface ShipOptions {
  readonly client: Client;
  readonly io: CliIo;
  /** Builds and computes the references, but uploads nothing. */
  readonly dryRun: boolean;
  /** The images that the stack's services have now. A tag keeps its digest while its registry does not answer. */
  readonly currentImages?: readonly string[] | undefined;
  /** By the name of each service: its present image, and the name that its Compose file gave for that. */
  readonly running?: ReadonlyMap<string, RunningImage> | undefined;
  /** Absolute paths that no bundle may contain, such as the files of secrets. */
  readonly leaveOut?: readonly string[] | undefined;
  /** The secrets of the Compose model, for builds that use them. */
  readonly secrets?:
    | Readonly<Record<string, { readonly file?: string; readonly environment?: string }>>
    | undefined;
  /** Called for each reference that nodes pull with the user's credentials, with the value of `X-Registry-Auth`. */
  readonly onRegistryAuth?: ((reference: string, registryAuth: string) => void) | undefined;
}

/** What all parts of one call of `shipSources` share. */
export interface Shipment extends ShipOptions {
  readonly cache: DigestCache;
  /** Aborted by Ctrl-C, and when one source has failed. */
  readonly signal: AbortSignal;
  /** Prints a line of progress about a source. */
  readonly say: (name: string, text: string) => void;
}
