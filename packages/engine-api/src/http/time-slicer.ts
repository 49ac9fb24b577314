import { type TimeSliceClock, TimeSlicer } from "@waggle/swarm-state/internal";

export type { TimeSlicer };

const eventLoop: TimeSliceClock = {
  now: () => performance.now(),
  nextTurn: (call) => {
    const immediate = setImmediate(call);
    return () => clearImmediate(immediate);
  },
  afterPromises: async () => {
    // A tick that is queued by a promise runs after all other promises.
    await Promise.resolve();
    await new Promise((resolve) => process.nextTick(resolve));
  },
};

/** Creates a time slicer for this process's event loop. */
export function createTimeSlicer(turnMs: number): TimeSlicer {
  return new TimeSlicer(eventLoop, turnMs);
}
