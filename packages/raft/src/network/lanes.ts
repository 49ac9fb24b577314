import type { Message } from "@waggle/raft-core";

/**
 * Messages to a peer use two lanes, each with its own `raft/1` connection. `bulk` carries entries.
 * `prompt` carries messages for elections, leases and reads, which must not wait behind large
 * appends. Raft tolerates reordering between the lanes. Appends must stay in order, so they share a
 * lane.
 */
export type Lane = "bulk" | "prompt";

// Chooses the lane for a message. Appends without entries use the same lane as those with entries.
// If they overtook them, the peer would reject them.
export function laneOf({ type }: Message): Lane {
  return type === "append" ? "bulk" : "prompt";
}
