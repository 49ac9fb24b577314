/**
 * Default for the number of events of one `runUntilIdle` or `runUntil`: a simulation that always
 * schedules new timers must end. Failure mode: `runUntilIdle` returns `idle: false`; `runUntil`
 * throws an InvariantError.
 */
export const eventsMaxDefault = 5_000_000;

/**
 * Default for the number of stored history lines. Failure mode: the oldest lines are dropped and
 * counted.
 */
export const historyLinesMaxDefault = 200_000;

/** Default for the number of listed failing seeds: the first few are sufficient for debugging. */
export const failuresMaxDefault = 5;

/** Maximum size of a simulated file in bytes. Failure mode: the write throws an InvariantError. */
export const fileBytesMax: number = 256 * 1024 * 1024;

/**
 * Default for the number of states that one linearizability check visits per partition; each uses
 * some hundred bytes. Failure mode: the verdict is `undecided`.
 */
export const linearizationStatesMaxDefault = 2_000_000;
