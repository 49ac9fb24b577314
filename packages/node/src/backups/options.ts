import type { RestoreOptions } from "@waggle/client";

/** Options of `restoreSwarm`. The deadline is that of the state and the images. */
export interface RestoreSwarmOptions extends RestoreOptions {
  /** The node that gets the volumes. Default: the one that answers. */
  readonly node?: string | undefined;
  /** Restores a volume of a lost node also if newer data may exist. */
  readonly force?: boolean | undefined;
  /** Waits between two questions to the manager. Default: in real time. */
  readonly pause?: ((ms: number) => Promise<void>) | undefined;
  /** Gets one line about the progress. */
  readonly say: (line: string) => void;
}
