import { type TurnClock, Turns } from "@waggle/swarm-state/turns";
import { TURN_MS } from "../limits.ts";

const eventLoop: TurnClock = {
  now: () => performance.now(),
  nextTurn: (call) => {
    const immediate = setImmediate(call);
    return () => clearImmediate(immediate);
  },
};

/** The turns of all logs that this process reads, and of its reads in `/proc`. */
export const logTurns: Turns = new Turns(eventLoop, TURN_MS);

/** The start of a program blocks the event loop while the kernel copies this process. So tasks start one in each turn. */
export const launchTurns: Turns = new Turns(eventLoop, TURN_MS, 1);
