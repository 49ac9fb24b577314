import { type TimeSliceClock, TimeSlicer } from "@waggle/swarm-state/internal";

/** Time for which logs are read before yielding to the event loop. */
const TIME_SLICE_MS = 5;

const eventLoop: TimeSliceClock = {
  now: () => performance.now(),
  nextTurn: (call) => {
    const immediate = setImmediate(call);
    return () => clearImmediate(immediate);
  },
};

/** The time slicer shared by all log reads and `/proc` reads of this process. */
export const logSlicer: TimeSlicer = new TimeSlicer(eventLoop, TIME_SLICE_MS);

/** Limits tasks to one spawn per event-loop iteration, because forking blocks the event loop. */
export const launchSlicer: TimeSlicer = new TimeSlicer(eventLoop, TIME_SLICE_MS, 1);
