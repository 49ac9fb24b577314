import { type TurnClock, Turns } from "@waggle/swarm-state/turns";
import { TURN_MS } from "../limits.ts";

const eventLoop: TurnClock = {
  now: () => performance.now(),
  nextTurn: (call) => {
    const immediate = setImmediate(call);
    return () => clearImmediate(immediate);
  },
};

/** The time slicer shared by all log reads and `/proc` reads of this process. */
export const logTurns: Turns = new Turns(eventLoop, TURN_MS);

/** Limits tasks to one spawn per event-loop iteration, because forking blocks the event loop. */
export const launchTurns: Turns = new Turns(eventLoop, TURN_MS, 1);
