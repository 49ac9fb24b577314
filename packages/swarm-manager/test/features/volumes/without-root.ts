import type { VolumeAccess } from "@waggle/swarm-state";

/** A node without root copies only through its Engine. */
export const WITHOUT_ROOT = {
  files: {
    obstacle: () => Promise.resolve("it does not run as root"),
    stateOf: () => Promise.resolve(undefined),
  },
} as unknown as VolumeAccess;
