/**
 * Divides long work into short time slices, so that the event loop can also run other work, such as
 * Raft's heartbeats.
 * @packageDocumentation
 */

export { type TimeSliceClock, TimeSlicer } from "./helpers/time-slicer.ts";
