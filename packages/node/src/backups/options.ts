import type { RestoreOptions } from "@waggle/client";

/** Options of `restoreSwarm`. The deadline is that of the state and the images. */
export interface RestoreSwarmOptions extends RestoreOptions {
  /** The node that gets the volumes. Default: the one that responds. */
  readonly node?: string | undefined;
  /** Restores a volume of a lost node even if newer data may exist. */
  readonly force?: boolean | undefined;
  /** Sleeps between polls of the manager. Default: a real timer. */
  readonly pause?: ((ms: number) => Promise<void>) | undefined;
  /** Receives each line of progress output. */
  readonly say: (line: string) => void;
}
