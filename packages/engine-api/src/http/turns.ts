import { type TurnClock, Turns } from "@waggle/swarm-state/turns";

export type { Turns };

const eventLoop: TurnClock = {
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
export function createTurns(turnMs: number): Turns {
  return new Turns(eventLoop, turnMs);
}
