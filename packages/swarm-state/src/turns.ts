/**
 * Divides long work into short time slices, so that the event loop can also run other work, such as
 * Raft's heartbeats.
 * @packageDocumentation
 */

export {
  type TimeSliceClock,
  /** @deprecated Use `TimeSliceClock`. */
  type TimeSliceClock as TurnClock,
  TimeSlicer,
  /** @deprecated Use `TimeSlicer`. */
  TimeSlicer as Turns,
} from "./helpers/time-slicer.ts";
