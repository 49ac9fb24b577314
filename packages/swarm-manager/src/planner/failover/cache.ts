import type { View } from "@waggle/swarm-state";
import type { FutureConsumersCache } from "../volumes/consumers.ts";
import { FailoverRoom } from "./room.ts";

/** What the failover checks of many volumes share. It is valid while the view stays the same. */
export interface FailoverCache {
  readonly consumers: FutureConsumersCache;
  readonly room: FailoverRoom;
}

export function createFailoverCache(view: View): FailoverCache {
  return { consumers: new Map(), room: new FailoverRoom(view) };
}
