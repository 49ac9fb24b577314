import type { Dispatcher } from "../dispatcher/dispatcher.ts";
import type { Leadership } from "./leadership.ts";
import type { PeerDirectory } from "../membership/peer-directory.ts";
import type { RaftPort, RaftPortEvent } from "../ports/raft.ts";
import type { EndReason } from "./options.ts";

/** Options of {@link followRaft}. */
export interface FollowRaftOptions {
  readonly raft: Pick<RaftPort, "subscribe">;
  readonly peers: PeerDirectory;
  readonly leadership: Leadership;
  readonly dispatcher: Pick<Dispatcher, "announce">;
  readonly onEnded: (reason: EndReason) => void;
}

/**
 * Reacts to events of the Raft group: starts and stops the services of the leader, and updates the
 * directory of managers.
 */
export function followRaft(options: FollowRaftOptions): void {
  options.raft.subscribe((event) => handleRaftEvent(options, event));
}

function handleRaftEvent(options: FollowRaftOptions, event: RaftPortEvent): void {
  const { leadership, dispatcher, peers } = options;
  switch (event.type) {
    case "role":
      if (event.role === "leader") return;
      leadership.end();
      // A new leader does not know any sessions yet.
      if (event.leader !== undefined) void dispatcher.announce();
      return;
    case "leading":
      leadership.begin();
      void dispatcher.announce();
      return;
    case "members":
      for (const { type, node } of event.change?.changes ?? []) {
        if (type === "remove") peers.memberRemoved(node);
        else peers.memberAdded(node, event.change?.context ?? new Uint8Array(0));
      }
      return;
    case "removed":
      leadership.end();
      options.onEnded("removed");
      return;
    case "failed":
      leadership.end();
      options.onEnded({ error: event.error });
      return;
    case "restored":
    case "member-catching-up":
    case "disk-stalled":
    case "disk-recovered":
    case "state-differs":
    case "state-agrees":
  }
}
