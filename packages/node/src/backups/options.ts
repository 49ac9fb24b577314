import type { RestoreOptions } from "@waggle/client";

/**
 * Time for one upload of a restore: the state with the images, or one volume. A terabyte can take
 * days. The node ends an upload that stalls much earlier.
 */
export const RESTORE_TIMEOUT_MS = 604_800_000;

/** Options of `restoreSwarm`. The timeout applies to each upload. Its default is a week. */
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
