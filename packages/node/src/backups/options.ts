import type { RestoreOptions } from "@waggle/client";

/**
 * Options of `restoreSwarm`. The timeout applies to the state and the images, not to the volumes.
 */
export interface RestoreSwarmOptions extends RestoreOptions {
  /** The node to restore the volumes to. Default: the node that the client is connected to. */
  readonly node?: string | undefined;
  /** Restores a volume of a lost node even if newer data may exist. */
  readonly force?: boolean | undefined;
  /** Sleeps between polls of the manager. Default: a real timer. */
  readonly pause?: ((ms: number) => Promise<void>) | undefined;
  /** Receives each line of progress output. */
  readonly say: (line: string) => void;
}
